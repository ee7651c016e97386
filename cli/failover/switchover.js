'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { demote, isErrorReply, replicationOf, roleOf } = require('../connection/instance');
const { until } = require('../shared/until');
const { describeAgreement } = require('./messages');
const { Pause } = require('./pause');
const { laggingReplicas } = require('./preflight');
const { positionOf, selectedReplica, showsWrites, waitForPromotion } = require('./promotion');
const { rollBack } = require('./rollback');

/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../connection/instance').Instance} Instance */

/** A Sentinel starts the failover at the next tick of its timer, which fires every 100 ms. */
const SENTINEL_TICK_MS = 100;
const SELECTION_TIMEOUT_MS = 2000;
/**
 * Clients of this package hold their writes once a Sentinel starts to select a replica. If the pause began
 * earlier, they would consider the master hung. The promotion follows about 150 ms later.
 */
const PAUSE_DELAY_MS = 15;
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

/**
 * @typedef {object} Context
 * @property {Instance} leader the Sentinel that gets SENTINEL FAILOVER
 * @property {string} [to] the address of the requested replica
 * @property {(step: string) => void} log
 * @property {string[]} notes receives what the operator still has to do or know
 * @property {AbortSignal} signal cancels waiting, but never a failover that has started
 */

/**
 * Sends SENTINEL FAILOVER. The leader may execute it although its reply is late or lost, so nothing waits for the reply.
 * @param {Topology} topology
 * @param {Context} context
 * @returns {AbortSignal} aborted with the error reply if the leader refuses
 */
function requestFailover({ name }, { leader, log }) {
  const refusal = new AbortController();
  leader.client.call('sentinel', 'failover', name).then(
    () => log(`${leader.address} has started the failover`),
    (/** @type {Error} */ error) => {
      if (isErrorReply(error)) refusal.abort(error);
      else log(`${leader.address} has not replied, but may have started the failover`);
    }
  );
  return refusal.signal;
}

/**
 * @param {Topology} topology
 * @param {Instance} leader
 * @param {AbortSignal} refusal
 * @param {number} extraMs
 * @returns {Promise<Instance>} the replica that the leader will promote
 */
async function waitForSelection(topology, leader, refusal, extraMs) {
  const { events } = topology;
  await until(() => events.selected ?? events.aborted ?? refusal.aborted, SELECTION_TIMEOUT_MS + extraMs);
  refusal.throwIfAborted();
  const selected = await selectedReplica(topology, leader);
  if (!selected) throw new Error(`the Sentinels selected no replica: ${events.aborted ?? 'timeout'}`);
  return selected;
}

/**
 * A client may ask any Sentinel, so all of them must report the new master before the old master closes
 * its connections.
 * @param {Topology} topology
 * @param {Instance} selected
 * @param {number} minReplicas the value of min-replicas-to-write
 * @param {number} extraMs
 * @returns {Promise<string[]>} the Sentinels' replies
 */
async function waitForAgreement(topology, selected, minReplicas, extraMs) {
  const areAllSelected = (/** @type {string[]} */ masters) =>
    masters.length > 0 && masters.every((address) => address === selected.address);
  const agreed = await until(async () => {
    const masters = await topology.reportedMasters();
    return areAllSelected(masters) ? masters : undefined;
  }, AGREEMENT_TIMEOUT_MS + extraMs);
  if (!agreed) throw new Error(`the Sentinels do not confirm that ${selected.address} is the master`);

  // Wait until the new master has enough replicas and SENTINEL MASTER lists it. A timeout here loses no write:
  // the old master rejects writes from clients that return to it.
  await until(async () => {
    // INFO lacks the field if this node has no min-replicas-to-write.
    const { role, min_slaves_good_slaves: goodReplicas = role ? minReplicas : 0 } =
      await replicationOf(selected);
    return Number(goodReplicas) >= minReplicas && areAllSelected(await topology.listedMasters());
  }, COMPLETION_TIMEOUT_MS + extraMs);
  return agreed;
}

/**
 * Makes the old master a replica. If it is down, the Sentinels do so when it returns.
 * @param {Instance} master
 * @param {Instance} successor
 * @returns {Promise<string | undefined>} why it may still accept writes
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
      if (role === undefined && elapsed > UNREACHABLE_TIMEOUT_MS)
        return `${master.address} does not reply, and may still be a master`;
      if (elapsed > DEMOTION_TIMEOUT_MS) {
        const { message, previousErrors } = /** @type {any} */ (error);
        return `${master.address} is still a master: ${previousErrors?.[0]?.message ?? message}`;
      }
    }
    await sleep(DEMOTION_RETRY_MS);
  }
}

/**
 * Pauses the master's writes, and lets the Sentinels promote a replica.
 * @param {Topology} topology
 * @param {import('./preflight').Plan} plan
 * @param {Pause} pause
 * @param {Context} context
 * @returns {Promise<import('./promotion').Promotion>} rejects if no new master is confirmed
 */
async function promote(topology, plan, pause, context) {
  const { leader, to, log } = context;
  const { minReplicas, failoverTimeout, distantRttMs } = plan;
  const extraMs = EXTRA_ROUND_TRIPS * distantRttMs;
  const { master, events } = topology;
  const pauseWrites = async () => {
    await pause.begin();
    log(pause.failure ?? `writes are paused at ${master.address}`);
    return positionOf(master);
  };

  // With long round trips, a later pause could come after the promotion. So pause before the request.
  let paused;
  if (distantRttMs > 0) {
    paused = await pauseWrites();
    const problem = pause.failure ?? (await laggingReplicas(topology, plan, to))[0];
    if (problem) throw new Error(problem);
  }

  const refusal = requestFailover(topology, context);
  if (!paused) {
    // The pause must precede the promotion even if the event is lost.
    await until(() => events.isSelecting, SENTINEL_TICK_MS);
    await sleep(PAUSE_DELAY_MS);
    refusal.throwIfAborted();
    paused = await pauseWrites();
  }

  let selected;
  try {
    selected = await waitForSelection(topology, leader, refusal, distantRttMs);
    const loss = (await waitForPromotion(selected, paused, extraMs, leader)) ?? pause.failure;
    log(loss ?? `${selected.address} is master, and has all writes`);
    log(describeAgreement(await waitForAgreement(topology, selected, minReplicas, extraMs), topology));
    return { promoted: selected, loss, offset: paused.offset };
  } catch (error) {
    refusal.throwIfAborted();
    log(/** @type {Error} */ (error).message);
    const late = await rollBack(topology, {
      ...context,
      selected,
      pause,
      paused,
      extraMs,
      timeoutMs: failoverTimeout
    });
    if (!late) throw error;
    return late;
  }
}

/**
 * Promotes a replica while the master's writes are paused, so that no client loses a write.
 * @param {Topology} topology
 * @param {import('./preflight').Plan} plan
 * @param {Context} context
 * @returns {Promise<{to: string, waited: number, loss?: string}>} rejects if no new master is confirmed
 */
async function switchOver(topology, plan, context) {
  const { master } = topology;
  const pause = new Pause(master);
  try {
    const { promoted, loss, offset } = await promote(topology, plan, pause, context);
    // ROLE is sent first, so it has the last offset before the demotion.
    const [last, notDemoted] = await Promise.all([roleOf(master), demoteOldMaster(master, promoted)]);
    await pause.end();
    context.log(notDemoted ?? `${master.address} is a replica; all clients go to ${promoted.address}`);

    const hasWritten = last.role === 'master' && showsWrites(last.offset - offset, pause.durationMs);
    const unpaused = hasWritten ? `${master.address} accepted writes after the pause had begun` : undefined;
    return {
      to: promoted.address,
      waited: pause.durationMs,
      loss: loss ?? notDemoted ?? pause.failure ?? unpaused
    };
  } finally {
    await pause.end();
  }
}

module.exports = { switchOver };
