'use strict';

// The kinds of histories. Most of them are states in which an operator can easily erase the only good data.

const fs = require('node:fs');
const path = require('node:path');
const { TOOLS_USER } = require('../../scripts/servers/server-config');
const { RDB, end, eraseDisk, save, start, waitFor } = require('./deployment');

/** @import { Host } from './deployment' */
/** @import { History } from './history' */
/** @import { Way } from './operator' */

/**
 * @typedef {object} Scenario
 * @property {(history: History, hosts: Host[]) => Promise<unknown>} play the first host has the master
 * @property {boolean} [appendOnly] by default, the seed decides
 * @property {Way} [way] by default, doctor's advice for a missing master decides
 * @property {boolean} [needsCopy] the first attempt may leave the newest data only in a copy
 */

/** @param {Host[]} hosts */
const stopNodes = (...hosts) => Promise.all(hosts.map(({ node }) => end(node)));

/** @param {Host[]} hosts */
const stopSentinels = (...hosts) => Promise.all(hosts.map(({ sentinel }) => end(sentinel)));

/** @type {(history: History, master: Host) => Promise<void>} */
async function crashWithOldSnapshot({ deployment }, { node }) {
  await deployment.write(node);
  await save(node);
  await deployment.write(node);
  await end(node, 'SIGKILL');
}

/** @type {Record<string, Scenario>} */
const SCENARIOS = {
  'random faults': { play: (history) => history.play() },

  'random faults, and the quick way': {
    way: 'quick way',
    needsCopy: true,
    play: (history) => history.play()
  },

  'the quick way starts a master with an old snapshot': {
    appendOnly: false,
    way: 'quick way',
    needsCopy: true,
    play: (history, [a]) => crashWithOldSnapshot(history, a)
  },

  'all servers were shut down normally': {
    way: 'last master',
    async play(history, [a, b, c]) {
      await Promise.all([stopSentinels(a, b, c), stopNodes(b, c)]);
      await history.work();
      await stopNodes(a);
    }
  },

  'a replica has started on an empty disk': {
    appendOnly: true,
    async play(history, [a, b, c]) {
      await history.work();
      await stopNodes(a, c);
      await eraseDisk(b);
      await start(b.node);
    }
  },

  'no node has any data': { play: (_, hosts) => Promise.all(hosts.map(eraseDisk)) },

  'the newest snapshot is damaged': {
    appendOnly: false,
    async play(history, [a, b, c]) {
      await history.work();
      await stopNodes(b, c);
      await history.work();
      await stopNodes(a);
      const file = path.join(a.node.dir, RDB);
      fs.truncateSync(file, fs.statSync(file).size - 4);
    }
  },

  'the master has dropped its offset': {
    appendOnly: false,
    async play(history, [a, b, c]) {
      await history.work();
      await stopNodes(b, c);
      await a.node.cli('CONFIG', 'SET', 'repl-backlog-ttl', 1);
      await waitFor(
        'the backlog is kept',
        async () => /repl_backlog_active:1/.exec(await a.node.cli('INFO'))?.[0]
      );
      await history.work();
      await stopNodes(a);
    }
  },

  'the newest node has replicaof in an included file': {
    async play(history, [a, b, c]) {
      await stopNodes(c);
      await history.work();
      await stopNodes(b);
      await eraseDisk(a);
      const included = path.join(b.node.dir, 'local.conf');
      fs.writeFileSync(included, `REPLICAOF ${a.node.host} ${a.node.port}\n`);
      fs.appendFileSync(b.node.config, `\ninclude ${included}\n`);
    }
  },

  'SAVE replaces the only good snapshot': {
    appendOnly: false,
    needsCopy: true,
    async play(history, [a, b, c]) {
      await stopNodes(b, c);
      await history.work();
      await save(a.node);
      await a.node.cli('FLUSHDB');
      await stopSentinels(a, b, c);
    }
  },

  'the append-only file lacks what the memory has': {
    appendOnly: true,
    needsCopy: true,
    async play(history, [a, b, c]) {
      await history.work();
      await stopNodes(b, c);
      await a.node.cli('CONFIG', 'SET', 'appendonly', 'no');
      await history.work();
      await stopSentinels(a, b, c);
    }
  },

  'the master is empty, and its replicas are stopped': {
    way: 'precaution',
    needsCopy: true,
    async play(history, [a, b, c]) {
      await history.work();
      await stopNodes(b, c);
      await eraseDisk(a);
      await start(a.node);
    }
  },

  'the master is outdated, and its replicas have a wrong masterauth': {
    appendOnly: false,
    way: 'precaution',
    needsCopy: true,
    async play(history, [a, b, c]) {
      await crashWithOldSnapshot(history, a);
      await Promise.all([b, c].map((host) => history.breakLink(host)));
      await start(a.node);
    }
  },

  'there are two masters': {
    way: 'precaution',
    needsCopy: true,
    async play(history, [, b]) {
      await history.work();
      // Until the operator restarts this node, the Sentinels cannot make it a replica again.
      await b.node.cli('REPLICAOF', 'NO', 'ONE');
      await b.node.cli('ACL', 'SETUSER', TOOLS_USER.username, '-slaveof', '-replicaof');
      await history.deployment.write(b.node, []);
    }
  }
};

/**
 * @param {number} seed
 * @returns {string} random faults for two seeds of three, and otherwise each other scenario in turn
 */
function scenarioOf(seed) {
  const [random, ...others] = Object.keys(SCENARIOS);
  return seed % 3 === 0 ? others[(seed / 3) % others.length] : random;
}

module.exports = { SCENARIOS, scenarioOf };
