// test: quick no-server
'use strict';

// Which snapshots of stopped replicas keep servers.sh from starting the master.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { template } = require('../../cli/setup/template');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

const saved = (host, offset, id, time) => `${host} node-stopped ${offset} ${id} ${time}`;
const MASTER = saved('master', 900, 'own', 50);
const EMPTY_MASTER = ['master node-stopped', 'master no-snapshot'];
const UNREADABLE_MASTER = ['master node-stopped', 'master unreadable-snapshot'];

/** @param {string[]} facts lines of `server.sh status`, each after its server's name */
function serversAhead(facts) {
  const [code] = /^saved_ahead_of\(\).*?^}$/ms.exec(template('servers.sh'));
  const temporary = temporaryFolder('status-');
  fs.writeFileSync(path.join(temporary, 'status'), `${facts.join('\n')}\n`);
  const options = { env: { ...process.env, temporary }, encoding: 'utf8' };
  return execFileSync('sh', ['-euc', `${code}\nsaved_ahead_of master`], options).trim();
}

describe('a stopped replica is ahead of the master', () => {
  for (const [name, ...facts] of [
    ['with a higher offset, whatever its clock says', MASTER, saved('a', 1000, 'own', 40)],
    ['if the master has not saved since it got a new id', MASTER, saved('a', 1000, 'new', 60)],
    ['also beside one that stopped long ago', MASTER, saved('a', 1000, 'new', 60), saved('b', 5, 'own', 9)],
    ['with a new id from the same second', MASTER, saved('a', 1000, 'new', 50)],
    ['with a new id, if only it saved at its stop', MASTER, saved('a', 1000, 'new', 60), 'a saved-at-stop'],
    [
      'by one byte, although the master saved at its stop',
      MASTER,
      'master saved-at-stop',
      saved('a', 901, 'own', 60)
    ],
    ['if only the master never saves', MASTER, 'master never-saves', saved('a', 1000, 'own', 60)],
    [
      'beside replicas that never save',
      MASTER,
      'master never-saves',
      saved('a', 1000, 'own', 60),
      ...['0', 'b', 'c'].flatMap((host) => [saved(host, 1000, 'own', 60), `${host} never-saves`])
    ],
    ['if only it never saves', MASTER, saved('a', 1000, 'own', 60), 'a never-saves'],
    ["if the master's snapshot cannot be read", ...UNREADABLE_MASTER, saved('a', 2, 'own', 60)],
    ['if the master has no snapshot', ...EMPTY_MASTER, saved('a', 2, 'own', 60)],
    [
      'if the master has none, and it is a replaced master',
      ...EMPTY_MASTER,
      saved('a', 9, 'old', 1),
      'a stopped-as-master'
    ],
    [
      'if the master has none, and never saves',
      ...EMPTY_MASTER,
      'master never-saves',
      saved('a', 9, 'own', 60)
    ],
    [
      'if the master has none, and it never saves',
      ...EMPTY_MASTER,
      saved('a', 9, 'own', 60),
      'a never-saves'
    ],
    [
      'beside servers without data',
      ...EMPTY_MASTER,
      saved('a', 9, 'own', 60),
      'b node-stopped',
      'b no-snapshot',
      'c node-stopped',
      'c no-snapshot'
    ]
  ]) {
    it(name, () => assert.equal(serversAhead(facts), 'a'));
  }
});

describe('no stopped replica is ahead of the master', () => {
  for (const [name, ...facts] of [
    ['after a normal stop', MASTER, saved('a', 900, 'own', 60), saved('b', 99, 'own', 60)],
    ["if the master's offset is unknown", 'master node-stopped', saved('a', 1000, 'own', 60)],
    ['if its own offset is unknown', MASTER, 'a node-stopped', 'b node-stopped', 'b no-snapshot'],
    ['if it stopped before a restore', MASTER, saved('a', 1000, 'old', 40)],
    ['if it was cut off since a restore', MASTER, saved('a', 1000, 'old', 60), saved('b', 900, 'own', 60)],
    [
      'if the master saved a restore at its stop',
      MASTER,
      'master saved-at-stop',
      saved('a', 1000, 'old', 60)
    ],
    ['if neither saves', MASTER, 'master never-saves', saved('a', 1000, 'own', 60), 'a never-saves'],
    ['if it has never replicated, and the master has no snapshot', ...EMPTY_MASTER, saved('a', 1, 'own', 60)],
    [
      "if it has never replicated, and the master's snapshot cannot be read",
      ...UNREADABLE_MASTER,
      saved('a', 1, 'own', 60)
    ],
    ['if it is a replaced master', MASTER, saved('a', 1000, 'old', 60), 'a stopped-as-master']
  ]) {
    it(name, () => assert.equal(serversAhead(facts), ''));
  }
});
