'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { isLost } = require('../shared/server-state');
const { replicasAt } = require('../shared/instance');

/** @typedef {import('../shared/instance').Instance} Instance */

/** A Sentinel asks replicas for their role every ten seconds (INFO), and every second during a failover. */
const PERIOD_MS = 10_000;
/**
 * Age of the last answer at which the next question follows just behind the promotion. At other times, the leading
 * Sentinel learns of the promotion almost a second later, and writes wait as much longer.
 */
const BEST_MS = 700;
const LATEST_MS = 800;
const LIMIT_MS = 10_000;
const POLL_INTERVAL_MS = 100;

/**
 * @param {Instance} sentinel
 * @param {string} name of the master
 * @returns {Promise<number[]>} the age of what it knows of each replica that it may choose, ms
 */
async function agesAt(sentinel, name) {
  const replicas = (await replicasAt(sentinel, name)).filter((replica) => !isLost(replica));
  return replicas.filter(({ priority }) => priority === replicas[0].priority).map(({ age }) => age);
}

/**
 * Of equal replicas, a Sentinel chooses the one with the latest data that it knows of. It asks those again whose answer
 * is older than a second, and would choose one of them. So no answer may be older than the best age.
 * @param {number[]} ages
 * @returns {number} ms until the best moment; Infinity if there is none
 */
function timeUntilBestStart(ages) {
  const oldest = ages.find((age) => ages.every((other) => (age - other + PERIOD_MS) % PERIOD_MS < BEST_MS));
  if (oldest === undefined) return Infinity;
  return oldest <= LATEST_MS ? Math.max(0, BEST_MS - oldest) : PERIOD_MS - oldest + BEST_MS;
}

/**
 * Waits, for ten seconds at most, for the moment at which a failover holds writes for the shortest time.
 * @param {{name: string, sentinels: Instance[]}} group `sentinels`: those that may lead
 * @param {{log: (step: string) => void, signal: AbortSignal}} context
 * @returns {Promise<Instance>} the Sentinel to ask for the failover
 */
async function waitForBestStart({ name, sentinels }, { log, signal }) {
  const end = performance.now() + LIMIT_MS + POLL_INTERVAL_MS;
  let isLogged = false;
  for (;;) {
    const times = await Promise.all(
      sentinels.map(async (sentinel) => ({
        sentinel,
        left: timeUntilBestStart(await agesAt(sentinel, name))
      }))
    );
    const [{ sentinel, left }] = times.sort((a, b) => a.left - b.left);
    if (signal.aborted) throw new Error('Interrupted before anything happened.');
    if (left === 0 || performance.now() + left > end) return sentinel;
    if (!isLogged)
      log(`the failover begins in ${(left / 1000).toFixed(1)} s, when it holds writes for the shortest time`);
    isLogged = true;
    await sleep(Math.min(left, POLL_INTERVAL_MS));
  }
}

module.exports = { waitForBestStart, timeUntilBestStart };
