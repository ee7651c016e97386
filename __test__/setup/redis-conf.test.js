// test: download:servers
'use strict';

// The tools read and change an edited redis.conf as the server reads it.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { it } = require('node:test');
const { serversOf } = require('../../cli/setup/addresses');
const { filesOf } = require('../../cli/setup/files');
const { readFile, writeFiles } = require('../../cli/deployment/file-access');
const { DeploymentFolder } = require('../../cli/deployment/folder');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { condaServer } = require('../../scripts/servers/conda-forge');
const { redisFor } = require('../support/fixtures');

const HOSTS = ['127.0.0.41', '127.0.0.42', '127.0.0.43'];
const confOf = (host, kind = 'redis') => `${host}/${kind}/${kind}.conf`;
const append = (file, ...lines) => fs.appendFileSync(file, lines.join('\n'));

function enterNewFolder() {
  process.chdir(temporaryFolder('redis-conf-'));
  writeFiles(filesOf({ servers: serversOf(HOSTS) }));
}

it('reads the same values as Valkey, which has the most aliases', async (t) => {
  const lines = [
    'masterauth first',
    String.raw`  PrimaryAuth "a b\t\"\\\xc3\xa4\q"`,
    'primaryuser first',
    String.raw`"masteruser"  'it\'s\n'`,
    'replica-announce-ip 127.0.0.1',
    'SLAVE-ANNOUNCE-IP 127.0.0."41"',
    'replica-priority 0',
    'slave-priority 7',
    'replica-announced YES',
    'syslog-ident \u00a0a\u00a0b\u2028\u00a0'
  ];
  const server = await redisFor(t, { binary: await condaServer('valkey-9.1'), args: lines });
  enterNewFolder();
  append(confOf(HOSTS[0]), ...lines);

  const folder = new DeploymentFolder();
  for (const name of [
    'masterauth',
    'masteruser',
    'replica-announce-ip',
    'replica-priority',
    'replica-announced',
    'syslog-ident'
  ])
    assert.deepEqual([name, folder.setting('redis', name)], await server.cli('CONFIG', 'GET', name));
});

it('takes the last line of a repeated user, even if its password is unknown', () => {
  enterNewFolder();
  append(confOf(HOSTS[0]), 'user app on >second', `user sentinel on #${'0'.repeat(64)}`);

  const { app, sentinel } = new DeploymentFolder().passwords('redis');
  assert.deepEqual([app, sentinel], ['second', undefined]);
});

it('records a new master in the lines that take effect', () => {
  enterNewFolder();
  for (const host of HOSTS.slice(1)) append(confOf(host), `SLAVEOF ${HOSTS[0]} 6379`);
  const sentinel = confOf(HOSTS[0], 'sentinel');
  const other = 'sentinel monitor other 127.0.0.50 6379 2';
  fs.writeFileSync(
    sentinel,
    `${other}\n${readFile(sentinel).replace('sentinel monitor', 'Sentinel MONITOR')}`
  );

  new DeploymentFolder().record({ master: { host: HOSTS[1], port: 6379 } });
  const linesOf = (file, pattern) => fs.readFileSync(file, 'utf8').match(pattern) ?? [];
  const followed = HOSTS.map((host) => linesOf(confOf(host), /(?<=^(?:replica|slave)of )\S+/gim).at(-1));
  assert.deepEqual(followed, [HOSTS[1], undefined, HOSTS[1]]);
  assert.deepEqual(linesOf(sentinel, /^sentinel monitor .*/gim), [
    other,
    `sentinel monitor mymaster ${HOSTS[1]} 6379 2`
  ]);
});
