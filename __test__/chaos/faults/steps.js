'use strict';

// Steps that several faults are made of.

const { setTimeout: sleep } = require('node:timers/promises');
const { connectResp, toObject } = require('../../../scripts/servers/resp-client');
const { until, within } = require('../../../scripts/workload/clock');

/** @typedef {import('../types').FaultContext} FaultContext */
/** @typedef {import('../../../scripts/servers/sentinel-events').SentinelEvent} SentinelEvent */

/** Each check opens a connection, which must not add to the load. */
const BRIEF_POLL_MS = 400;

/**
 * @param {FaultContext} context
 * @param {string} channel
 * @param {number} [limit] ms
 * @returns {Promise<SentinelEvent | null>} the first one since the fault, from any Sentinel
 */
function heard({ watch, faultAt, limit: bound }, channel, limit = bound) {
  return within(
    watch.first((event) => event.channel === channel, { since: faultAt, timeout: limit }),
    limit
  );
}

/**
 * Waits for the first +switch-master and then for the next write of every app, each for at most the context's limit.
 * @param {FaultContext} context
 * @returns {Promise<SentinelEvent | null>}
 */
async function announced(context) {
  const { watch, deployment, workload, peers, faultAt, limit } = context;
  const event = await within(
    watch.firstSwitchMaster(deployment.name, { since: faultAt, timeout: limit }),
    limit
  );
  if (event) await Promise.all([workload, ...peers].map((app) => app.writesAfter(event.at, limit)));
  return event;
}

/**
 * Waits until the Sentinels demote the old master, which takes eight seconds or more. Writes to it until then are
 * discarded. A brief run waits only until all apps have left it.
 * @param {FaultContext} context
 */
async function oldMasterDemoted({ promotions, deployment, limit, brief }) {
  const isDemoted = () => promotions.demotionOf(deployment.master.port) !== undefined;
  // The demotion closes connections, maybe this one.
  const isUnused = async () => (await connectionsOf(deployment.master).catch(() => undefined))?.length === 0;
  await until(
    async () => isDemoted() || (brief && (await isUnused())),
    limit,
    brief ? BRIEF_POLL_MS : undefined
  );
  await sleep(300);
}

/**
 * @param {{message: string}} event such as `slave 127.0.0.1:6380 127.0.0.1 6380 @ mymaster ...`
 * @returns {number}
 */
const portIn = ({ message }) => Number(message.split(' ')[3]);

/**
 * @param {import('../../../scripts/servers/redis-server').RedisServer} server
 * @returns {Promise<string[]>} ids of the connections that the client under test has to a server
 */
async function connectionsOf(server) {
  const list = String(await server.cli('CLIENT', 'LIST'));
  const own = list.split('\n').filter((line) => /\buser=(default|app)\b/.test(line));
  return own.map((line) => /** @type {RegExpExecArray} */ (/\bid=(\d+)/.exec(line))[1]);
}

/**
 * Cuts the master off from Sentinels and replicas by disabling their ACL users. The fault must set `appUser`, or they
 * would continue as the default user.
 * @param {FaultContext['deployment']} deployment
 * @returns {Promise<() => Promise<void>>} ends the partition
 */
async function isolate({ master, settings }) {
  const users = settings === 'documented' ? ['sentinel', 'replication'] : ['tools'];
  const inside = await connectResp(master.connection);
  for (const user of users) await inside.command('ACL', 'SETUSER', user, 'off');
  for (const user of users) await inside.command('CLIENT', 'KILL', 'USER', user, 'SKIPME', 'yes');
  return async () => {
    for (const user of users) await inside.command('ACL', 'SETUSER', user, 'on');
    inside.close();
  };
}

/**
 * @param {FaultContext} context
 * @param {number} count
 * @returns {Promise<FaultContext>} with a limit that is longer by `count` times the Sentinels' `failover-timeout`
 */
async function withFailoverTimeouts(context, count) {
  const { sentinels, name } = context.deployment;
  const master = toObject(await sentinels[0].cli('SENTINEL', 'MASTER', name));
  return { ...context, limit: context.limit + count * Number(master['failover-timeout']) };
}

/**
 * Does the least that a client needs to find the master: it asks a Sentinel, and connects to the master.
 * @param {FaultContext['deployment']} deployment whose first master is still the master
 * @param {import('../../../scripts/servers/redis-server').RedisServer} sentinel a healthy one
 */
async function connectPlainly({ master, name }, sentinel) {
  await sentinel.cli('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', name);
  await master.cli('PING');
}

/** @type {import('../types').Fault['unless']} for a fault that waits for `failover-timeout` */
const minutesByDefault = ({ settings }) =>
  settings === 'defaults' ? 'it waits for failover-timeout, which is three minutes by default' : undefined;

module.exports = {
  announced,
  connectPlainly,
  connectionsOf,
  heard,
  isolate,
  minutesByDefault,
  withFailoverTimeouts,
  oldMasterDemoted,
  portIn
};
