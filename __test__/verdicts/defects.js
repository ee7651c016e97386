'use strict';

// What can be wrong with a running deployment. Some of these are harmless, alone or in most shapes.
//
// A new entry changes which deployment each random seed builds. So check that the seeds in
// __test__/doctor/truth.test.js still include deployments that survive a failover and ones that do not.

const fs = require('node:fs');
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { pollUntilNo } = require('../../scripts/servers/poll');
const { startRedis } = require('../../scripts/servers/redis-server');
const { DOWN_AFTER_MS, FAILOVER_TIMEOUT_MS, NAME, PASSWORD } = require('./deployment');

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
 * @property {boolean} [sparesReplica] true if the defect is in a Sentinel or the master, and not in the target's replica
 * @property {boolean} [strikesLate] whether the new master accepts writes for a moment before the defect takes effect
 */

/** A Sentinel enters TILT mode after a stall of two seconds. */
const TILT_STALL_MS = 2500;
/** A Sentinel reads the master's list of replicas every ten seconds. */
const DISCOVERY_MS = 11_000;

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

/** @param {Target} target */
async function followAnotherMaster({ deployment, replica }) {
  const other = await startRedis();
  deployment.strangers.push(other);
  await replica.cli('REPLICAOF', other.host, other.port);
  const whyNot = async () => ((await replica.cli('ROLE'))[3] === 'connected' ? undefined : 'it has no link');
  await pollUntilNo(whyNot, { timeout: 20_000, what: 'REPLICAOF' });
}

/** @param {Target} target */
async function announceSecondAddress({ replica }) {
  const second = replica.host.replace('127.0.0.', '127.0.1.');
  await configure(replica, { bind: `${replica.host} ${second}`, 'replica-announce-ip': second });
  await replica.cli('CLIENT', 'KILL', 'TYPE', 'master');
  await sleep(DISCOVERY_MS);
}

/** @param {Target} target */
async function monitorLastReplica({ deployment }) {
  const [{ host, port }] = deployment.nodes.slice(-1);
  const running = deployment.sentinels.filter(({ alive }) => alive);
  // This fails on a Sentinel that has forgotten the master.
  for (const sentinel of running) await sentinel.cli('SENTINEL', 'REMOVE', NAME).catch(() => {});

  const timeouts = ['down-after-milliseconds', DOWN_AFTER_MS, 'failover-timeout', FAILOVER_TIMEOUT_MS];
  for (const sentinel of running) {
    const login = ['auth-user', deployment.userOf(sentinel), 'auth-pass', PASSWORD];
    await sentinel.cli('SENTINEL', 'MONITOR', NAME, host, port, deployment.shape.quorum);
    await sentinel.cli('SENTINEL', 'SET', NAME, ...login, ...timeouts);
  }
}

/** @type {Record<string, Defect>} */
const DEFECTS = {
  'a Sentinel is down': { apply: ({ sentinel }) => kill(sentinel), leads: false, sparesReplica: true },
  'a Sentinel has forgotten the master': {
    apply: ({ sentinel }) => sentinel.cli('SENTINEL', 'REMOVE', NAME),
    leads: false,
    sparesReplica: true
  },
  'a Sentinel denies its vote': {
    apply: ({ sentinel }) => sentinel.cli('ACL', 'SETUSER', 'peer', '-@all', '+ping', '+publish', '+client'),
    leads: true,
    sparesReplica: true
  },
  'a Sentinel cannot log in to the others': {
    async apply({ deployment, sentinel }) {
      await sentinel.cli('SENTINEL', 'CONFIG', 'SET', 'sentinel-pass', `not-${PASSWORD}`);
      for (const other of deployment.sentinels.filter(({ alive }) => alive))
        await other.cli('CLIENT', 'KILL', 'USER', 'peer');
    },
    leads: false,
    sparesReplica: true
  },
  'a Sentinel is in TILT mode': {
    async apply({ sentinel }) {
      sentinel.pause();
      await sleep(TILT_STALL_MS);
      sentinel.resume();
    },
    leads: false,
    sparesReplica: true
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
    apply: ({ deployment }) => configure(deployment.nodes[0], { masterauth: 'old' }),
    sparesReplica: true
  },
  "a replica follows another deployment's master": { apply: followAnotherMaster },
  'a replica is listed under two addresses': { apply: announceSecondAddress, strikesLate: true },
  'the Sentinels monitor a replica': { apply: monitorLastReplica, sparesReplica: true }
};

module.exports = { DEFECTS, kill };
