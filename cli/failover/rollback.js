'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { demote, roleOf } = require('../shared/instance');
const { until } = require('../shared/until');

/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../shared/instance').Instance} Instance */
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
 * Handles a failure after a replica was selected. The old master accepts writes again, unless the Sentinels
 * report the replica as the master. While a Sentinel may still promote the replica, each promotion is undone.
 * @param {Topology} topology
 * @param {object} context
 * @param {Instance} context.selected
 * @param {Pause} context.pause
 * @param {number} context.timeoutMs the Sentinels' failover-timeout
 * @param {AbortSignal} context.signal
 * @param {(step: string) => void} context.log
 * @returns {Promise<boolean>} whether the replica has become the master after all
 */
async function rollBack(topology, { selected, pause, timeoutMs, signal, log }) {
  const { master } = topology;
  const start = performance.now();
  let isLogged = false;
  for (;;) {
    const isPromoted = (await roleOf(selected)).role === 'master';
    if ((await topology.reportedMasters()).includes(selected.address)) {
      if (!isPromoted) await promoteAgain(topology, selected, pause);
      return true;
    }
    // If the old master is down, the promotion is needed.
    if (isPromoted && (await roleOf(master)).role === 'master') await demote(selected, master);
    await pause.end();
    if (!isLogged) log(`${master.address} stays the master and accepts writes`);
    isLogged = true;
    const elapsed = performance.now() - start;
    if (signal.aborted || elapsed > timeoutMs) return false;
    if (elapsed > LATE_COMMANDS_MS && !(await topology.isFailoverInProgress())) return false;
    await sleep(POLL_INTERVAL_MS);
  }
}

module.exports = { rollBack };
