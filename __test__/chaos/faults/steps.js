'use strict';

// Steps that several faults are made of.

const { setTimeout: sleep } = require('node:timers/promises');
const { connectResp } = require('../../../scripts/servers/resp-client');
const { until, within } = require('../../../scripts/workload/clock');

/** @typedef {import('../types').Stage} Stage */
/** @typedef {import('../../../scripts/servers/sentinel-events').SentinelEvent} SentinelEvent */

/**
 * @param {Stage} stage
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
 * Waits for the first +switch-master and then for the client's next write, each for at most the stage's limit.
 * @param {Stage} stage
 * @returns {Promise<SentinelEvent | null>}
 */
async function announced(stage) {
  const { watch, cluster, workload, faultAt, limit } = stage;
  const event = await within(
    watch.firstSwitchMaster(cluster.name, { since: faultAt, timeout: limit }),
    limit
  );
  if (event) await workload.writesAfter(event.at, limit);
  return event;
}

/**
 * Waits until the Sentinels demote the old master, which takes eight seconds or more. Writes to it until then are
 * discarded.
 * @param {Stage} stage
 */
async function oldMasterDemoted({ promotions, cluster, limit }) {
  await until(() => promotions.demotionOf(cluster.master.port) !== undefined, limit);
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
  const own = list.split('\n').filter((line) => /\buser=default\b/.test(line));
  return own.map((line) => /** @type {RegExpExecArray} */ (/\bid=(\d+)/.exec(line))[1]);
}

/**
 * Cuts a running node off from Sentinels and replicas by disabling the ACL users that they can connect as.
 * @param {import('../../../scripts/servers/redis-server').RedisServer} node
 * @param {string[]} users
 * @returns {Promise<() => Promise<void>>} ends the partition
 */
async function isolate(node, users) {
  const inside = await connectResp(node.connection);
  for (const user of users) await inside.command('ACL', 'SETUSER', user, 'off');
  await inside.command('CLIENT', 'KILL', 'USER', 'tools', 'SKIPME', 'yes');
  return async () => {
    for (const user of users) await inside.command('ACL', 'SETUSER', user, 'on');
    inside.close();
  };
}

module.exports = { announced, connectionsOf, heard, isolate, oldMasterDemoted, portIn };
