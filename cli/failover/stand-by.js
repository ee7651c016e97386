'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { follow, roleOf } = require('../shared/member');
const { until } = require('../shared/until');

/** @typedef {import('./party').Party} Party */
/** @typedef {import('../shared/member').Member} Member */

const LOOK_MS = 50;
/** Commands of a Sentinel that has ended may still arrive. */
const AFTERMATH_MS = 1000;
const LEVEL_LIMIT_MS = 2000;

/**
 * A Sentinel that was hung has announced the promotion after it was undone. The announcement cannot be
 * undone, so the replica is promoted again.
 * @param {Party} party
 * @param {Member} chosen
 * @param {import('./pause').Pause} pause
 */
async function promoteAgain({ master }, chosen, pause) {
  await pause.begin();
  const { offset } = await roleOf(master);
  await until(async () => (await roleOf(chosen)).offset >= offset, LEVEL_LIMIT_MS);
  await chosen.client.call('replicaof', 'no', 'one');
}

/**
 * Handles a failure after a replica was selected. The old master stays and accepts writes again, unless the
 * Sentinels name the replica. While one of them may still promote the replica, each promotion is undone.
 * @param {Party} party
 * @param {{chosen: Member, pause: import('./pause').Pause, limit: number, signal: AbortSignal,
 *   tell: (step: string) => void}} how `limit`: ms, after which a Sentinel gives up
 * @returns {Promise<boolean>} whether the replica has become the master after all
 */
async function standBy(party, { chosen, pause, limit, signal, tell }) {
  const start = performance.now();
  let taken = false;
  for (;;) {
    const isMaster = (await roleOf(chosen)).role === 'master';
    if ((await party.named()).includes(chosen.address)) {
      if (!isMaster) await promoteAgain(party, chosen, pause);
      return true;
    }
    // Not if the old master is down: then the promotion is needed.
    if (isMaster && (await roleOf(party.master)).role === 'master') await follow(chosen, party.master);
    await pause.end();
    if (!taken) tell(`${party.master.address} stays the master and takes writes`);
    taken = true;
    const lasted = performance.now() - start;
    if (signal.aborted || lasted > limit) return false;
    if (lasted > AFTERMATH_MS && !(await party.inProgress())) return false;
    await sleep(LOOK_MS);
  }
}

module.exports = { standBy };
