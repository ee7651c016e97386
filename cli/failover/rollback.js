'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { follow, roleOf } = require('../shared/instance');
const { until } = require('../shared/until');

/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../shared/instance').Instance} Instance */

const POLL_INTERVAL_MS = 50;
/** Commands of a Sentinel that has ended may still arrive. */
const AFTERMATH_MS = 1000;
const LEVEL_TIMEOUT_MS = 2000;

/**
 * A Sentinel that was hung has announced the promotion after it was undone. The announcement cannot be
 * undone, so the replica is promoted again.
 * @param {Topology} topology
 * @param {Instance} chosen
 * @param {import('./pause').Pause} pause
 */
async function promoteAgain({ master }, chosen, pause) {
  await pause.begin();
  const { offset } = await roleOf(master);
  await until(async () => (await roleOf(chosen)).offset >= offset, LEVEL_TIMEOUT_MS);
  await chosen.client.call('replicaof', 'no', 'one');
}

/**
 * Handles a failure after a replica was selected. The old master stays and accepts writes again, unless the
 * Sentinels name the replica. While one of them may still promote the replica, each promotion is undone.
 * @param {Topology} topology
 * @param {{chosen: Instance, pause: import('./pause').Pause, limit: number, signal: AbortSignal,
 *   log: (step: string) => void}} how `limit`: ms, after which a Sentinel gives up
 * @returns {Promise<boolean>} whether the replica has become the master after all
 */
async function rollBack(topology, { chosen, pause, limit, signal, log }) {
  const start = performance.now();
  let taken = false;
  for (;;) {
    const isMaster = (await roleOf(chosen)).role === 'master';
    if ((await topology.reportedMasters()).includes(chosen.address)) {
      if (!isMaster) await promoteAgain(topology, chosen, pause);
      return true;
    }
    // Not if the old master is down: then the promotion is needed.
    if (isMaster && (await roleOf(topology.master)).role === 'master') await follow(chosen, topology.master);
    await pause.end();
    if (!taken) log(`${topology.master.address} stays the master and takes writes`);
    taken = true;
    const lasted = performance.now() - start;
    if (signal.aborted || lasted > limit) return false;
    if (lasted > AFTERMATH_MS && !(await topology.inProgress())) return false;
    await sleep(POLL_INTERVAL_MS);
  }
}

module.exports = { rollBack };
