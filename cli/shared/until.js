'use strict';

const { setTimeout: sleep } = require('node:timers/promises');

const LOOK_MS = 5;

/**
 * @template T
 * @param {() => T | Promise<T>} look
 * @param {number} ms
 * @param {number} [rest] between two looks
 * @returns {Promise<T | undefined>} what it saw, as soon as that is something; undefined if it took longer
 */
async function until(look, ms, rest = LOOK_MS) {
  const deadline = performance.now() + ms;
  for (;;) {
    const seen = await look();
    if (seen) return seen;
    if (performance.now() > deadline) return undefined;
    await sleep(rest);
  }
}

module.exports = { until };
