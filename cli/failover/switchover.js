'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { demote, replicationOf, roleOf } = require('../connection/instance');
const { until } = require('../shared/until');
const { Pause } = require('./pause');
const { laggingReplicas } = require('./preflight');
const { rollBack, selectedReplica } = require('./rollback');

/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../connection/instance').Instance} Instance */

/** A Sentinel starts the failover at the next tick of its timer, which fires every 100 ms. */
const SELECTION_TIMEOUT_MS = 2000;
/**
 * Clients of this package hold their writes once a Sentinel starts to select a replica. If the pause began
 * earlier, they would consider the master hung. The promotion follows about 150 ms later.
 */
const PAUSE_DELAY_MS = 15;
const PROMOTION_TIMEOUT_MS = 1500;
/**
 * The promoted node closes its connections. The leading Sentinel reconnects within a second, reads the
 * node's role once a second, and then notifies the other Sentinels. A busy machine needs longer.
 */
const AGREEMENT_TIMEOUT_MS = 5000;
/** Usually a second. The Sentinel waits for the other replicas, which may need a full resynchronization. */
const COMPLETION_TIMEOUT_MS = 2500;
/** If the old master rejects REPLICAOF from this command, a Sentinel demotes it after about ten seconds. */
const DEMOTION_TIMEOUT_MS = 20_000;
/** How long an old master that does not reply is retried. */
const UNREACHABLE_TIMEOUT_MS = 3000;
const DEMOTION_RETRY_MS = 50;
/** Timeouts for distant servers are extended by this many round trips: TLS handshake, AUTH and a command. */
const EXTRA_ROUND_TRIPS = 8;

/** The promoted node lacks writes that the old master has acknowledged. */
class MissingWritesError extends Error {}

/**
 * @param {Topology} topology
 * @returns {Promise<Instance>} the replica that the Sentinel will promote
 */
async function waitForSelection(topology) {
  const { events } = topology;
  await until(() => events.selected ?? events.aborted, SELECTION_TIMEOUT_MS);
  const selected = await selectedReplica(topology);
  if (!selected) throw new Error(`the Sentinels selected no replica: ${events.aborted ?? 'timeout'}`);
  return selected;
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
  const [{ role, offset }, { master_replid: id }] = await Promise.all([
    roleOf(master),
    replicationOf(master)
  ]);
  return role === 'master' ? { id, offset } : { offset: Number.NaN };
}

/**
 * @param {Instance} selected
 * @param {Position} paused of the old master when its writes were paused
 * @param {number} extraMs
 * @returns {Promise<string | undefined>} which writes are lost, if the pause came too late
 */
async function waitForPromotion(selected, paused, extraMs) {
  const { address } = selected;
  const promoted = await until(async () => {
    const state = await roleOf(selected);
    return state.role === 'master' ? state : undefined;
  }, PROMOTION_TIMEOUT_MS + extraMs);
  if (!promoted) throw new Error(`${address} was selected, but has not become the master`);

  const history = await until(async () => {
    const replication = await replicationOf(selected);
    return replication.second_repl_offset ? replication : undefined;
  }, PROMOTION_TIMEOUT_MS);
  if (history && paused.id && history.master_replid2 !== paused.id)
    throw new MissingWritesError(`${address} was promoted with the data of another master`);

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
  throw new MissingWritesError(loss);
}

/**
 * A client may ask any Sentinel, so all of them must report the new master before the old master closes
 * its connections.
 * @param {Topology} topology
 * @param {Instance} selected
 * @param {number} minReplicas the value of min-replicas-to-write
 * @param {number} extraMs
 */
async function waitForAgreement(topology, selected, minReplicas, extraMs) {
  const areAllSelected = (/** @type {string[]} */ masters) =>
    masters.length > 0 && masters.every((address) => address === selected.address);
  const agreed = await until(
    async () => areAllSelected(await topology.reportedMasters()),
    AGREEMENT_TIMEOUT_MS + extraMs
  );
  if (!agreed) throw new Error(`the Sentinels do not confirm that ${selected.address} is the master`);

  // Wait until the new master has enough replicas and SENTINEL MASTER lists it. A timeout here loses no write:
  // the old master rejects writes from clients that return to it.
  await until(async () => {
    // INFO lacks the field if this node has no min-replicas-to-write.
    const { role, min_slaves_good_slaves: goodReplicas = role ? minReplicas : 0 } =
      await replicationOf(selected);
    return Number(goodReplicas) >= minReplicas && areAllSelected(await topology.listedMasters());
  }, COMPLETION_TIMEOUT_MS + extraMs);
}

/**
 * Makes the old master a replica. If it is down, the Sentinels do so when it returns.
 * @param {Instance} master
 * @param {Instance} successor
 * @returns {Promise<string | undefined>} why it is running and still accepts writes
 */
async function demoteOldMaster(master, successor) {
  const start = performance.now();
  for (;;) {
    try {
      await demote(master, successor);
      return undefined;
    } catch (error) {
      const { role } = await roleOf(master);
      const elapsed = performance.now() - start;
      if (role === 'slave') return undefined;
      if (role === undefined && elapsed > UNREACHABLE_TIMEOUT_MS) return undefined;
      if (elapsed > DEMOTION_TIMEOUT_MS) {
        const { message, previousErrors } = /** @type {any} */ (error);
        return `${master.address} is still a master: ${previousErrors?.[0]?.message ?? message}`;
      }
    }
    await sleep(DEMOTION_RETRY_MS);
  }
}

/**
 * @typedef {object} Context
 * @property {Instance} leader the Sentinel that gets SENTINEL FAILOVER
 * @property {string} [to] the address of the requested replica
 * @property {(step: string) => void} log
 * @property {AbortSignal} signal cancels waiting, but never a failover that has started
 */

/**
 * Promotes a replica while the master's writes are paused, so that no client loses a write.
 * @param {Topology} topology
 * @param {import('./preflight').Plan} plan
 * @param {Context} context
 * @returns {Promise<{to: string, waited: number, loss?: string}>} rejects if no new master is confirmed
 */
async function switchOver(topology, plan, { leader, to, log, signal }) {
  const { minReplicas, failoverTimeout, distantRttMs } = plan;
  const extraMs = EXTRA_ROUND_TRIPS * distantRttMs;
  const isDistant = distantRttMs > 0;
  const { master, events } = topology;
  const pause = new Pause(master);
  /** @type {Instance | undefined} */
  let selected;
  let loss;
  /** @type {Position} */
  let paused = { offset: Number.NaN };
  let isRequested = false;

  try {
    // With long round trips, a later pause could come after the promotion. So pause before the request.
    if (isDistant) {
      if (!(await pause.begin()))
        throw new Error(pause.failure ?? `${master.address} did not confirm CLIENT PAUSE`);
      log(`writes are paused at ${master.address}`);
      paused = await positionOf(master);
      const [lag] = await laggingReplicas(topology, plan, to);
      if (lag) throw new Error(lag);
    }

    isRequested = true;
    await leader.client.call('sentinel', 'failover', topology.name);
    log(`${leader.address} has started the failover`);
    if (!isDistant) {
      await until(() => events.isSelecting || events.aborted, SELECTION_TIMEOUT_MS);
      await sleep(PAUSE_DELAY_MS);
      await pause.begin();
      log(pause.failure ?? `writes are paused at ${master.address}`);
      paused = await positionOf(master);
    }

    selected = await waitForSelection(topology);
    loss = await waitForPromotion(selected, paused, extraMs);
    log(loss ?? `${selected.address} is master, and has all writes`);
    await waitForAgreement(topology, selected, minReplicas, extraMs);
    log(`all Sentinels report ${selected.address}`);
  } catch (error) {
    const { name, message } = /** @type {Error} */ (error);
    // Without a reply, the leader may still execute the request. An error reply means that it has refused.
    if (!isRequested || name === 'ReplyError') {
      await pause.end();
      throw error;
    }

    log(message);
    const late = await rollBack(topology, {
      leader,
      selected,
      pause,
      timeoutMs: failoverTimeout,
      log,
      signal
    });
    if (!late) throw error;
    selected = late.promoted;
    loss = error instanceof MissingWritesError ? message : (loss ?? late.loss);
  }

  const notDemoted = await demoteOldMaster(master, selected);
  await pause.end();
  log(notDemoted ?? `${master.address} is a replica; all clients go to ${selected.address}`);
  return { to: selected.address, waited: pause.durationMs, loss: loss ?? notDemoted ?? pause.failure };
}

module.exports = { switchOver };
