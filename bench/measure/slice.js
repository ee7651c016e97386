'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { quantile } = require('../stats');
const { readClocks } = require('./clocks');

/** A slice is extended until each loop has run about two operations, but at most by this long. */
const LONGEST_SLICE_MS = 5_000;

/**
 * Keeps `inFlight` operations running for `ms` milliseconds.
 * @param {import('../types').Operation} operation
 * @param {{inFlight: number, ms: number}} how
 * @returns {Promise<import('../types').Sample>} times are microseconds, per operation
 */
async function measureSlice(operation, { inFlight, ms }) {
  // Only a sample is timed, because reading the clock for every operation would distort the result.
  const every = inFlight === 1 ? 1 : inFlight < 100 ? 4 : 16;
  let [begun, done, stopped] = [0, 0, false];
  /** @type {number[]} */
  let latencies = [];

  /** Its first and its last reply are checked, and neither is counted. @param {number} index */
  async function loop(index) {
    operation.check(index, await operation.run(index));
    begun++;
    for (let turn = index; !stopped; turn++) {
      const start = turn % every === 0 ? performance.now() : 0;
      await operation.run(index);
      if (start > 0) latencies.push((performance.now() - start) * 1000);
      done++;
    }
    operation.check(index, await operation.run(index));
  }

  /** Measures only while all loops are running. */
  async function count() {
    while (begun < inFlight && !stopped) await sleep(1);
    const start = readClocks();
    const doneBefore = done;
    latencies = [];
    await sleep(ms);
    const latest = performance.now() + LONGEST_SLICE_MS;
    while (done - doneBefore < 2 * inFlight && performance.now() < latest) await sleep(ms / 10);
    const end = readClocks();
    stopped = true;
    const counted = done - doneBefore;
    return {
      opsPerSecond: (counted / (end.wall - start.wall)) * 1e6,
      mainCpu: (end.main - start.main) / counted,
      processCpu: (end.process - start.process) / counted,
      p50: quantile(latencies, 0.5),
      p99: quantile(latencies, 0.99),
      megabytes: process.memoryUsage.rss() / 1e6
    };
  }

  await operation.prepare?.();
  try {
    const [sample] = await Promise.all([count(), ...Array.from({ length: inFlight }, (_, i) => loop(i))]);
    await operation.verify?.(inFlight);
    // Each loop also ran two checked operations.
    return { ...sample, operations: done + 2 * inFlight };
  } finally {
    stopped = true;
  }
}

module.exports = { measureSlice };
