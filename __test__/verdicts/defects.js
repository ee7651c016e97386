'use strict';

// What can be wrong with a running deployment. Some of these are harmless, alone or in most shapes.

const fs = require('node:fs');
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { pollUntilNo } = require('../../scripts/servers/poll');
const { NAME, PASSWORD } = require('./deployment');

/** @typedef {import('../../scripts/servers/redis-server').RedisServer} RedisServer */

/**
 * @typedef {object} Target no other defect of the deployment has the same replica or Sentinel
 * @property {import('./deployment').Deployment} deployment
 * @property {RedisServer} replica
 * @property {RedisServer} sentinel
 */

/**
 * @typedef {object} Defect
 * @property {(target: Target) => Promise<unknown>} apply
 * @property {boolean} [leads] true if the kill is only conclusive with that Sentinel as the leader, and false if only
 *   with another one
 */

/** A Sentinel enters TILT mode after a stall of two seconds. */
const TILT_STALL_MS = 2500;

/** @param {RedisServer} server */
async function kill(server) {
  server.kill();
  await server.exited;
}

/**
 * @param {RedisServer} node
 * @param {Record<string, string | number>} settings
 */
async function configure(node, settings) {
  for (const setting of Object.entries(settings)) await node.cli('CONFIG', 'SET', ...setting);
}

/**
 * @param {RedisServer} node
 * @param {string} line of redis.conf
 */
function restartWith(node, line) {
  fs.appendFileSync(node.config, `${line}\n`);
  return node.restart();
}

/** @param {string[]} rules @returns {Defect} */
const restrictSentinels = (...rules) => ({
  async apply({ deployment, replica }) {
    for (const sentinel of deployment.sentinels)
      await replica.cli('ACL', 'SETUSER', deployment.userOf(sentinel), ...rules);
  }
});

/** @param {'yes' | 'no'} stopsWrites @returns {Defect} */
const failToSave = (stopsWrites) => ({
  async apply({ replica }) {
    // A snapshot cannot replace a folder.
    const snapshot = path.join(replica.dir, 'dump.rdb');
    fs.rmSync(snapshot, { force: true });
    fs.mkdirSync(snapshot);
    await configure(replica, { save: '3600 1', 'stop-writes-on-bgsave-error': stopsWrites });
    await replica.cli('BGSAVE', 'SCHEDULE');
    const whyNot = async () =>
      !replica.alive || /bgsave_status:err/.test(await replica.cli('INFO')) ? undefined : 'it has not failed';
    await pollUntilNo(whyNot, { timeout: 20_000, what: 'BGSAVE' });
  }
});

/** @param {boolean} isKnown whether the Sentinels get the new name @returns {Defect} */
const renameConfig = (isKnown) => ({
  async apply({ deployment, replica }) {
    await restartWith(replica, 'rename-command CONFIG my-config');
    for (const sentinel of isKnown ? deployment.sentinels : []) {
      // This fails on a Sentinel that another defect has stopped.
      await sentinel.cli('SENTINEL', 'SET', NAME, 'rename-command', 'CONFIG', 'my-config').catch(() => {});
    }
  }
});

/** @type {Record<string, Defect>} */
const DEFECTS = {
  'a Sentinel is down': { apply: ({ sentinel }) => kill(sentinel), leads: false },
  'a Sentinel has forgotten the master': {
    apply: ({ sentinel }) => sentinel.cli('SENTINEL', 'REMOVE', NAME),
    leads: false
  },
  'a Sentinel denies its vote': {
    apply: ({ sentinel }) => sentinel.cli('ACL', 'SETUSER', 'peer', '-@all', '+ping', '+publish', '+client'),
    leads: true
  },
  'a Sentinel cannot log in to the others': {
    async apply({ deployment, sentinel }) {
      await sentinel.cli('SENTINEL', 'CONFIG', 'SET', 'sentinel-pass', `not-${PASSWORD}`);
      for (const other of deployment.sentinels.filter(({ alive }) => alive))
        await other.cli('CLIENT', 'KILL', 'USER', 'peer');
    },
    leads: false
  },
  'a Sentinel is in TILT mode': {
    async apply({ sentinel }) {
      sentinel.pause();
      await sleep(TILT_STALL_MS);
      sentinel.resume();
    },
    leads: false
  },
  'a Sentinel cannot log in to a replica': {
    apply: ({ deployment, replica, sentinel }) => replica.cli('ACL', 'DELUSER', deployment.userOf(sentinel)),
    leads: true
  },
  'a replica denies one Sentinel SLAVEOF': {
    apply: ({ deployment, replica, sentinel }) =>
      replica.cli('ACL', 'SETUSER', deployment.userOf(sentinel), '-slaveof'),
    leads: true
  },
  'no Sentinel can log in to a replica': {
    async apply({ deployment, replica }) {
      await replica.cli('ACL', 'DELUSER', ...deployment.sentinels.map((one) => deployment.userOf(one)));
    }
  },
  'a replica denies the Sentinels CONFIG': restrictSentinels('-config'),
  'a replica allows the Sentinels only categories': restrictSentinels(
    ...'-@all +@admin +@connection +@transaction +@pubsub +@dangerous'.split(' ')
  ),
  'a replica is down': { apply: ({ replica }) => kill(replica) },
  'a replica has priority 0': { apply: ({ replica }) => configure(replica, { 'replica-priority': 0 }) },
  'a replica has an outdated masterauth': {
    apply: ({ replica }) => configure(replica, { masterauth: 'old' })
  },
  'a replica has restarted, and cannot replicate': {
    apply: ({ replica }) => restartWith(replica, 'masterauth old')
  },
  'a replica denies PSYNC': {
    apply: ({ replica }) => replica.cli('ACL', 'SETUSER', 'tools', '-psync', '-sync')
  },
  'a replica denies the apps SET': {
    apply: ({ replica }) => replica.cli('ACL', 'SETUSER', 'default', '-set')
  },
  'a replica has another password': { apply: ({ replica }) => configure(replica, { requirepass: 'other' }) },
  'a replica exceeds its maxmemory': { apply: ({ replica }) => configure(replica, { maxmemory: '100kb' }) },
  'a replica serves no stale data': {
    apply: ({ replica }) => configure(replica, { 'replica-serve-stale-data': 'no' })
  },
  'a replica is not announced': { apply: ({ replica }) => restartWith(replica, 'replica-announced no') },
  'a replica cannot save': failToSave('yes'),
  'a replica cannot save, and ignores that': failToSave('no'),
  'a replica has renamed CONFIG': renameConfig(false),
  'a replica has renamed CONFIG, and the Sentinels know': renameConfig(true),
  'the master has an outdated masterauth': {
    apply: ({ deployment }) => configure(deployment.nodes[0], { masterauth: 'old' })
  }
};

module.exports = { DEFECTS, kill };
