'use strict';

const { performance } = require('node:perf_hooks');

/**
 * Fractional ms on the machine's monotonic clock, which all processes share. `performance.timeOrigin` would not do: it
 * can be off by tens of milliseconds in each process.
 */
const sharedNow = () => Number(process.hrtime.bigint()) / 1e6;

/** @param {number} at on the clock of this process' `performance.now()` */
const toShared = (at) => at + sharedNow() - performance.now();

/**
 * @template T
 * @param {Promise<T>} promise
 * @param {number} ms
 * @returns {Promise<T | null>} null when it took longer, or failed
 */
function within(promise, ms) {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, ms, null);
    promise.then(resolve, () => resolve(null)).finally(() => clearTimeout(timer));
  });
}

/**
 * @param {() => boolean | Promise<boolean>} condition
 * @param {number} ms
 * @param {number} [interval] ms between two checks
 * @returns {Promise<boolean>} whether it came true in time
 */
async function until(condition, ms, interval = 10) {
  const deadline = performance.now() + ms;
  while (performance.now() < deadline) {
    if (await condition()) return true;
    await new Promise((resolve) => setTimeout(resolve, interval));
  }
  return false;
}

module.exports = { sharedNow, toShared, within, until };
