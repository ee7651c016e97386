'use strict';

// Starts the servers of one round, and disturbs them while the client sends its requests.

const { setTimeout: sleep } = require('node:timers/promises');
const { startDelayProxy } = require('../../scripts/servers/delay-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { pollUntil } = require('../support/poll-until');

/** @typedef {import('./requests').Random} Random */
/** @typedef {import('../../scripts/servers/redis-server').RedisServer} RedisServer */
/** @typedef {(server: RedisServer, ms: number) => Promise<unknown>} Fault */
/**
 * @typedef {object} Conditions
 * @property {number} roundTrip in milliseconds
 * @property {boolean} waitReplicas
 * @property {'none' | 'planned' | 'planned with min-replicas-to-write'} failover
 * @property {string[]} faults keys of FAULTS
 */
/**
 * @typedef {object} Deployment
 * @property {Record<string, any>} options of a client
 * @property {() => Promise<void>} disturb resolves when the master is healthy again
 * @property {() => Promise<RedisServer>} master
 * @property {() => Promise<unknown>} stop
 */

/** The keys in this database only make loading slow. */
const BALLAST_DATABASE = 9;
const BALLAST_KEYS = 50;
const FILL = `
redis.call('SELECT', ${BALLAST_DATABASE})
for i = 1, ${BALLAST_KEYS} do redis.call('SET', i, string.rep('x', 2000)) end`;
const SLOW_LOADING = ['rdbcompression no', 'loading-process-events-interval-bytes 1024'];
/** Longer than a read waits for a refused write. */
const LONG_FAULT_MS = 2300;

/** @type {(begin: (string | number)[], end: (string | number)[]) => Fault} */
const between = (begin, end) => async (server, ms) => {
  await server.cli(...begin);
  await sleep(ms);
  await server.cli(...end);
};

/** @type {Record<string, Fault>} */
const FAULTS = {
  NOREPLICAS: between(
    ['CONFIG', 'SET', 'min-replicas-to-write', 9],
    ['CONFIG', 'SET', 'min-replicas-to-write', 0]
  ),
  // The server cannot replicate from itself, so it keeps its data.
  READONLY: (server, ms) =>
    between(['REPLICAOF', server.host, server.port], ['REPLICAOF', 'NO', 'ONE'])(server, ms),
  async LOADING(server, ms) {
    await server.cli('CONFIG', 'SET', 'key-load-delay', Math.ceil((1000 * ms) / BALLAST_KEYS));
    // Together with a stall, this may take longer than `cli` waits.
    await server.cli('DEBUG', 'RELOAD').catch((error) => {
      if (!error.message.startsWith('no reply')) throw error;
    });
    await pollUntil(async () => /^loading:0/m.test(await server.cli('INFO', 'persistence')));
  },
  async stall(server, ms) {
    server.pause();
    await sleep(ms);
    server.resume();
  },
  async 'CLIENT PAUSE'(server, ms) {
    await server.cli('CLIENT', 'PAUSE', ms, 'WRITE');
    await sleep(ms);
  }
};

/**
 * @param {Random} random
 * @returns {Conditions}
 */
function chooseConditions(random) {
  const failovers = /** @type {const} */ (['planned', 'planned with min-replicas-to-write']);
  const failover = failovers.at(random(12)) ?? 'none';
  // The Sentinels would react to the other faults with a failover of their own, which may lose writes.
  const possible = failover === 'none' ? Object.keys(FAULTS) : ['CLIENT PAUSE'];
  const faults = possible.filter(() => random(2) === 0);
  if (failover === 'none' && faults.length < 2) faults.push('NOREPLICAS', 'stall');
  const roundTrip = [0, 0, 5, 20, 60, 200][random(6)];
  return { roundTrip, waitReplicas: random(4) === 0, failover, faults: [...new Set(faults)] };
}

/**
 * Causes faults for about a second. A stall may overlap the other faults.
 * @param {RedisServer} server
 * @param {string[]} faults
 * @param {Random} random
 */
async function causeFaults(server, faults, random) {
  const lanes = [faults.filter((name) => name !== 'stall'), faults.filter((name) => name === 'stall')];
  const plans = lanes.map((names) =>
    Array.from({ length: names.length > 0 ? 5 : 0 }, () => ({
      fault: FAULTS[names[random(names.length)]],
      after: random(150),
      ms: random(40) === 0 ? LONG_FAULT_MS : 1 + random(250)
    }))
  );
  const follow = async (/** @type {(typeof plans)[number]} */ plan) => {
    for (const { fault, after, ms } of plan) await sleep(after).then(() => fault(server, ms));
  };
  await Promise.all(plans.map(follow));
}

/** From Redis 7 on, DEBUG must be enabled. Older servers know neither that setting nor those for slow loading. */
const startWithDebug = () =>
  startRedis({ args: [...SLOW_LOADING, 'enable-debug-command yes'] }).catch(() => startRedis());

/** @type {(conditions: Conditions, random: Random) => Promise<Deployment>} */
async function startStandalone({ roundTrip, waitReplicas, faults }, random) {
  const server = await startWithDebug();
  await server.cli('EVAL', FILL, 0);
  const replica = waitReplicas ? await startRedis({ replicaOf: server }) : undefined;
  if (replica) await pollUntil(async () => /state=online/.test(await server.cli('INFO', 'replication')));
  const proxy = roundTrip > 0 ? await startDelayProxy(server, roundTrip, { delaysClose: true }) : undefined;
  const { host, port } = proxy ?? server;
  return {
    options: { host, port },
    disturb: () => causeFaults(server, faults, random),
    master: async () => server,
    stop: () => Promise.all([proxy?.stop(), replica?.stop(), server.stop()])
  };
}

/** @type {(conditions: Conditions, random: Random) => Promise<Deployment>} */
async function startWithSentinels({ roundTrip, failover, faults }, random) {
  const args = failover === 'planned' ? [] : ['min-replicas-to-write 1'];
  const servers = await startSentinelDeployment({ args, downAfter: 10_000, failoverTimeout: 60_000 });
  const distant = roundTrip > 0 ? servers.nodes : [];
  const proxies = await Promise.all(
    distant.map((node) => startDelayProxy(node, roundTrip, { delaysClose: true }))
  );
  servers.proxies.push(...proxies);
  const natMap = Object.fromEntries(
    distant.map(({ host, port }, i) => [`${host}:${port}`, { host, port: proxies[i].port }])
  );
  return {
    options: { ...servers.clientOptions, natMap },
    async disturb() {
      await causeFaults(servers.master, faults, random);
      await sleep(random(300));
      await servers.failover();
      await servers.waitForMasterChange(servers.master.port);
    },
    master: () => servers.masterNode(),
    stop: () => servers.stop()
  };
}

/** @type {(conditions: Conditions, random: Random) => Promise<Deployment>} */
async function startDeployment(conditions, random) {
  const start = conditions.failover === 'none' ? startStandalone : startWithSentinels;
  const deployment = await start(conditions, random);
  if (conditions.waitReplicas) Object.assign(deployment.options, { waitReplicas: 1, waitTimeout: 500 });
  return deployment;
}

module.exports = { chooseConditions, startDeployment };
