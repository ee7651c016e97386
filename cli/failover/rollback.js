'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { demote, roleOf, tryCall } = require('../connection/instance');
const { until } = require('../shared/until');
const { cancelIfInTilt } = require('./leader');
const { describeLoss } = require('./messages');
const { positionOf, selectedReplica, waitForPromotion } = require('./promotion');

/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../connection/instance').Instance} Instance */
/** @typedef {import('./pause').Pause} Pause */
/** @typedef {import('./promotion').Promotion} Promotion */
/** @typedef {import('./promotion').Position} Position */

const POLL_INTERVAL_MS = 50;
/** Commands from a Sentinel that has died may still arrive for this long. */
const LATE_COMMANDS_MS = 1000;
const CATCH_UP_TIMEOUT_MS = 2000;
/** How long writes stay paused for an announced master that does not reply. */
const ROLE_TIMEOUT_MS = 6000;

/**
 * @param {string[]} notes
 * @param {string} cause is added only once
 * @returns {undefined}
 */
function noteLoss(notes, cause) {
  if (!notes.includes(describeLoss(cause))) notes.push(describeLoss(cause));
}

/**
 * Completes a failover that a Sentinel has announced, because an announcement cannot be withdrawn. If that Sentinel
 * was hung, the promotion may have been undone meanwhile, and is repeated.
 * @param {Topology} topology
 * @param {Instance} selected
 * @param {{pause: Pause, paused?: Position, extraMs: number}} context `paused` is set if the first pause still lasts
 * @returns {Promise<Promotion | undefined>} undefined unless the node confirms that it is a master
 */
async function completeFailover({ master }, selected, { pause, paused, extraMs }) {
  // Whatever the old master accepts after the announcement is lost.
  if (!paused) {
    await pause.begin();
    paused = await positionOf(master);
  }
  const { offset } = paused;

  const role = await until(async () => (await roleOf(selected)).role, ROLE_TIMEOUT_MS, POLL_INTERVAL_MS);
  if (!role) return undefined;

  if (role === 'slave') {
    await until(async () => (await roleOf(selected)).offset >= offset, CATCH_UP_TIMEOUT_MS);
    if (
      !(await until(() => tryCall(selected, 'replicaof', 'no', 'one'), CATCH_UP_TIMEOUT_MS, POLL_INTERVAL_MS))
    )
      return undefined;
    // The demotion was saved, so the node would be a replica again after a restart.
    await tryCall(selected, 'config', 'rewrite');
  }

  // It is too late for a rollback, so each reason for one is reported as a loss.
  const loss = await waitForPromotion(selected, paused, extraMs).catch(({ message }) => message);
  return { promoted: selected, offset, loss };
}

/**
 * @param {Topology} topology
 * @param {Instance} selected which is a master
 * @param {string[]} notes
 */
async function undoPromotion({ master }, selected, notes) {
  // If the old master is down, the promotion is needed.
  if ((await roleOf(master)).role !== 'master') return;

  // Clients of this package write to a promoted node before it is announced.
  noteLoss(notes, `${selected.address} was a second master for some time`);
  // The caller repeats this while the node is a master.
  await demote(selected, master).catch(() => {});
}

/**
 * Handles a failure after SENTINEL FAILOVER was sent. The old master accepts writes again, unless the Sentinels
 * report a replica as the master. While the leader may still promote one, each promotion is undone.
 * @param {Topology} topology
 * @param {object} context
 * @param {Instance} context.leader
 * @param {Instance} [context.selected] undefined if the leader may select one later
 * @param {Pause} context.pause
 * @param {Position} context.paused of the old master when that pause began
 * @param {number} context.timeoutMs the Sentinels' failover-timeout
 * @param {AbortSignal} context.signal
 * @param {(step: string) => void} context.log
 * @param {string[]} context.notes receives what the operator has to know
 * @param {number} context.extraMs by which timeouts are extended for distant servers
 * @returns {Promise<Promotion | undefined>} set if a replica has become the master after all
 */
async function rollBack(
  topology,
  { leader, selected, pause, paused, timeoutMs, signal, log, notes, extraMs }
) {
  const { master } = topology;
  const start = performance.now();
  let lastCommandsAt = start + LATE_COMMANDS_MS;
  let isResumed = false;
  let hasWaitedForRole = false;

  for (;;) {
    // This is read first, so that the rest of the last round sees everything that the failover has done.
    const hasEnded = performance.now() > lastCommandsAt && !(await topology.isFailoverInProgress());
    if (isResumed) {
      selected ??= await selectedReplica(topology, leader).catch(() =>
        noteLoss(notes, 'the Sentinels have selected a replica that this command cannot reach')
      );
    }
    const role = selected && (await roleOf(selected)).role;
    const isPromoted = role === 'master';
    const isAnnounced = selected && (await topology.reportedMasters()).includes(selected.address);

    if (selected && isAnnounced && (role || !hasWaitedForRole)) {
      const context = { pause, paused: isResumed ? undefined : paused, extraMs };
      const promotion = await completeFailover(topology, selected, context);
      if (promotion) return promotion;
      hasWaitedForRole = true;
    } else if (selected && isPromoted) {
      await undoPromotion(topology, selected, notes);
    }

    const isUnpaused = await pause.end();
    if (!isResumed)
      log(`the write pause at ${master.address} ${isUnpaused ? 'has ended' : 'ends within three seconds'}`);
    isResumed = true;

    if (await cancelIfInTilt(topology, leader)) {
      log(`${leader.address} is in TILT mode, so its failover was cancelled`);
      lastCommandsAt = performance.now() + LATE_COMMANDS_MS;
    }

    const isSettled = hasEnded && !isPromoted && !isAnnounced;
    if (isSettled || signal.aborted || performance.now() - start > timeoutMs) {
      if (isAnnounced)
        noteLoss(notes, `the announced master ${selected?.address} has not confirmed its role`);
      return undefined;
    }
    await sleep(POLL_INTERVAL_MS);
  }
}

module.exports = { rollBack };
