'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { quantile } = require('../stats');
const { readClocks } = require('./clocks');

/** As long as those of `paced.js`. */
const WINDOW_MS = 50;
/** A window with fewer latencies says nothing about its 99th percentile. */
const ENOUGH = 100;
/** A slice is prolonged until every loop had about two turns, but not beyond this. */
const LONGEST_SLICE_MS = 5_000;

/**
 * Keeps `inFlight` operations running for `ms` milliseconds.
 * @param {import('../types').Operation} operation
 * @param {{inFlight: number, ms: number}} how
 * @returns {Promise<import('../types').Sample>} times are microseconds, per operation
 */
async function measureSlice(operation, { inFlight, ms }) {
  // One in so many is timed: reading the clock twice for each would be a visible part of the cost.
  const every = inFlight === 1 ? 1 : inFlight < 100 ? 4 : 16;
  let [begun, done, stopped] = [0, 0, false];
  /** Of the present window. @type {number[]} */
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

  /** Only while all loops are running. */
  async function count() {
    while (begun < inFlight && !stopped) await sleep(1);
    const windows = [];
    const start = readClocks();
    done = 0;
    for (let left = ms; left > 0; left -= WINDOW_MS) {
      latencies = [];
      windows.push(latencies);
      await sleep(Math.min(left, WINDOW_MS));
    }
    const latest = performance.now() + LONGEST_SLICE_MS;
    while (done < 2 * inFlight && performance.now() < latest) await sleep(ms / 10);
    const end = readClocks();
    stopped = true;
    const all = windows.flat();
    const full = windows.filter(({ length }) => length >= ENOUGH);
    return {
      opsPerSecond: (done / (end.wall - start.wall)) * 1e6,
      mainCpu: (end.main - start.main) / done,
      processCpu: (end.process - start.process) / done,
      p50: quantile(all, 0.5),
      p99: quantile(all, 0.99),
      // Other programs can only make a command longer. One that has to wait for its own client does in each window.
      stillP99: Math.min(...(full.length > 0 ? full : [all]).map((window) => quantile(window, 0.99))),
      megabytes: process.memoryUsage.rss() / 1e6
    };
  }

  await operation.prepare?.();
  try {
    const [sample] = await Promise.all([count(), ...Array.from({ length: inFlight }, (_, i) => loop(i))]);
    await operation.verify?.(inFlight);
    return sample;
  } finally {
    stopped = true;
  }
}

module.exports = { measureSlice };
