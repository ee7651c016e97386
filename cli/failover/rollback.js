'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { demote, roleOf } = require('../connection/instance');
const { until } = require('../shared/until');
const { cancelIfInTilt } = require('./leader');

/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../connection/instance').Instance} Instance */
/** @typedef {import('./pause').Pause} Pause */

const POLL_INTERVAL_MS = 50;
/** Commands from a Sentinel that has died may still arrive for this long. */
const LATE_COMMANDS_MS = 1000;
const CATCH_UP_TIMEOUT_MS = 2000;

/**
 * A Sentinel that was hung has announced the promotion after the rollback. An announcement cannot be
 * withdrawn, so the replica is promoted again.
 * @param {Topology} topology
 * @param {Instance} selected
 * @param {Pause} pause
 */
async function promoteAgain({ master }, selected, pause) {
  await pause.begin();
  const { offset } = await roleOf(master);
  await until(async () => (await roleOf(selected)).offset >= offset, CATCH_UP_TIMEOUT_MS);
  await selected.client.call('replicaof', 'no', 'one');
}

/**
 * @param {Topology} topology
 * @returns {Promise<Instance | undefined>} the replica that the leader has selected, if any
 */
async function selectedReplica(topology) {
  const { events, replicas } = topology;
  if (!events.selected) return undefined;
  // A Sentinel's data is up to ten seconds old, so it may select a replica that the plan has excluded.
  return replicas.find(({ address }) => address === events.selected) ?? topology.connectNode(events.selected);
}

/**
 * Handles a failure after SENTINEL FAILOVER was sent. The old master accepts writes again, unless the Sentinels
 * report a replica as the master. While the leader may still promote one, each promotion is undone.
 * @param {Topology} topology
 * @param {object} context
 * @param {Instance} context.leader
 * @param {Instance} [context.selected] undefined if the leader may select one later
 * @param {Pause} context.pause
 * @param {number} context.timeoutMs the Sentinels' failover-timeout
 * @param {AbortSignal} context.signal
 * @param {(step: string) => void} context.log
 * @returns {Promise<{promoted: Instance, loss?: string} | undefined>} set if a replica has become the master after all
 */
async function rollBack(topology, { leader, selected, pause, timeoutMs, signal, log }) {
  const { master } = topology;
  const start = performance.now();
  let lastCommandsAt = start + LATE_COMMANDS_MS;
  let isResumed = false;

  for (;;) {
    if (selected) {
      const isPromoted = (await roleOf(selected)).role === 'master';
      if ((await topology.reportedMasters()).includes(selected.address)) {
        if (!isPromoted) await promoteAgain(topology, selected, pause);
        const loss = `${selected.address} was promoted after the write pause had ended`;
        return { promoted: selected, loss: isPromoted && isResumed ? loss : undefined };
      }
      // If the old master is down, the promotion is needed.
      if (isPromoted && (await roleOf(master)).role === 'master') await demote(selected, master);
    }

    await pause.end();
    if (!isResumed) log(`${master.address} stays the master and accepts writes`);
    isResumed = true;

    if (await cancelIfInTilt(topology, leader)) {
      log(`${leader.address} is in TILT mode, so its failover was cancelled`);
      lastCommandsAt = performance.now() + LATE_COMMANDS_MS;
    }

    if (signal.aborted || performance.now() - start > timeoutMs) return undefined;
    const hasEnded = performance.now() > lastCommandsAt && !(await topology.isFailoverInProgress());
    const lateChoice = selected ? undefined : await selectedReplica(topology).catch(() => undefined);
    if (hasEnded && !lateChoice) return undefined;
    selected ??= lateChoice;
    await sleep(POLL_INTERVAL_MS);
  }
}

module.exports = { rollBack, selectedReplica };
