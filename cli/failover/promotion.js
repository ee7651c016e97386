'use strict';

// Finds out which replica is promoted, and whether it has all writes of the old master.

const { replicasAt, replicationOf, roleOf } = require('../connection/instance');
const { until } = require('../shared/until');

/** @import { Instance } from '../connection/instance' */
/** @import { Topology } from './topology' */

const PROMOTION_TIMEOUT_MS = 1500;
/** A server that only stalls completes the promotion later. Writes that were resumed meanwhile would be lost. */
const STALL_TIMEOUT_MS = 6000;
const POSITION_TIMEOUT_MS = 1000;
/** A paused master still sends PING to its replicas, at most once a second. Each one adds this much to its offset. */
const PING_BYTES = 14;

/**
 * @typedef {object} Promotion
 * @property {Instance} promoted
 * @property {number} offset of the old master when its writes were paused
 * @property {string} [loss] why the promoted node may lack acknowledged writes
 */

/**
 * @param {Topology} topology
 * @param {Instance} leader
 * @returns {Promise<Instance | undefined>} the replica that the leader has selected, if any; rejects if that is unreachable
 */
async function selectedReplica(topology, leader) {
  const { events, master, name, replicas } = topology;
  // The event is lost if the subscription is reconnecting.
  const selected =
    events.selected ??
    (await replicasAt(leader, name)).find(({ flags }) => flags.includes('promoted'))?.address ??
    (await topology.reportedMasters()).find((address) => address !== master.address);
  if (!selected) return undefined;
  // A Sentinel's data is up to ten seconds old, so it may select a replica that the plan has excluded.
  return replicas.find(({ address }) => address === selected) ?? topology.connectNode(selected);
}

/**
 * The end of a master's data.
 * @typedef {object} Position
 * @property {string} [id] its replication id
 * @property {number} offset NaN if it does not reply, or if a Sentinel has already demoted it
 */

/**
 * @param {Instance} master
 * @returns {Promise<Position>}
 */
async function positionOf(master) {
  const info = await until(async () => {
    const replication = await replicationOf(master);
    return replication.role ? replication : undefined;
  }, POSITION_TIMEOUT_MS);
  if (info?.role !== 'master') return { offset: Number.NaN };
  return { id: info.master_replid, offset: Number(info.master_repl_offset) };
}

/**
 * Waits for a step of the promotion. It waits for longer unless a server refuses connections, and so has died.
 * @template T
 * @param {() => Promise<T>} check
 * @param {Instance[]} servers those that the step needs
 * @param {number} extraMs
 * @returns {Promise<T | undefined>} the first truthy result
 */
async function waitForStep(check, servers, extraMs) {
  let hasDied = false;
  const onError = (/** @type {NodeJS.ErrnoException} */ { code }) => {
    hasDied ||= code === 'ECONNREFUSED';
  };
  for (const { client } of servers) client.on('error', onError);

  const usualDeadline = performance.now() + PROMOTION_TIMEOUT_MS + extraMs;
  /** @type {T | undefined} */
  let result;
  await until(async () => {
    result = await check();
    return result || (hasDied && performance.now() > usualDeadline);
  }, STALL_TIMEOUT_MS + extraMs);

  for (const { client } of servers) client.off('error', onError);
  return result;
}

/**
 * @param {Instance} selected
 * @param {Position} paused of the old master when its writes were paused
 * @param {number} extraMs
 * @param {Instance} [leader] the Sentinel that has yet to promote the replica
 * @returns {Promise<string | undefined>} which writes are lost, if the pause came too late. Rejects if the failover
 *   should be rolled back
 */
async function waitForPromotion(selected, paused, extraMs, leader) {
  const { address } = selected;
  const masterRole = async () => {
    const state = await roleOf(selected);
    return state.role === 'master' ? state : undefined;
  };
  const promoted = await waitForStep(masterRole, leader ? [selected, leader] : [selected], extraMs);
  if (!promoted) throw new Error(`${address} was selected, but has not become the master`);

  const readHistory = async () => {
    const replication = await replicationOf(selected);
    return replication.second_repl_offset ? replication : undefined;
  };
  const history = await waitForStep(readHistory, [selected], 0);
  if (history && paused.id && history.master_replid2 !== paused.id)
    throw new Error(`${address} was promoted with the data of another master`);

  // The promoted node's current offset includes its own writes. So compare second_repl_offset, the first byte
  // after the data of the old master.
  const missingBytes = paused.offset - (Number(history?.second_repl_offset) - 1);
  if (missingBytes <= 0) return undefined;

  const loss = Number.isNaN(missingBytes)
    ? `it is not known whether ${address} has all writes`
    : `${address} was promoted without the last ${missingBytes} bytes of the master`;
  // The node may already have accepted more new writes than it lacks. A rollback would then lose more, so the
  // promotion stays.
  if (promoted.offset >= paused.offset) return loss;
  throw new Error(loss);
}

/**
 * A restart, or CLIENT UNPAUSE from another client, ends a pause without notice. Only the offset shows that.
 * @param {number} bytes by which the master's offset has grown
 * @param {number} pausedMs
 */
const showsWrites = (bytes, pausedMs) => bytes % PING_BYTES !== 0 || bytes / PING_BYTES > pausedMs / 1000 + 1;

module.exports = { positionOf, selectedReplica, showsWrites, waitForPromotion };
