'use strict';

const { monitorEventLoopDelay } = require('node:perf_hooks');
const { quantile } = require('../stats');
const { readClocks } = require('./clocks');

const RESOLUTION_MS = 1;

/**
 * Times one long operation, and the longest event loop delay that it causes. Times are milliseconds.
 *
 * @param {import('../types').Single} single
 * @param {unknown} helpers
 * @returns {Promise<import('../types').Sample>}
 */
async function measureSingle(single, helpers) {
  const delay = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  /** @type {number[]} */
  const times = [];
  let result;
  delay.enable();
  const start = readClocks();
  let end = start;
  do {
    const begin = end.wall;
    result = await single.run(helpers);
    end = readClocks();
    times.push((end.wall - begin) / 1000);
  } while ((end.wall - start.wall) / 1000 < (single.repeatMs ?? 0));
  // One more iteration is needed to record a delay at the very end.
  await new Promise((resolve) => setTimeout(resolve, 2 * RESOLUTION_MS));
  delay.disable();
  single.check(result);
  return {
    ms: quantile(times, 0.5),
    mainCpu: (end.main - start.main) / 1000 / times.length,
    // The monitor reports the time between two of its ticks, which is the resolution when nothing blocks.
    longestBlock: Math.max(0, delay.max / 1e6 - RESOLUTION_MS)
  };
}

module.exports = { measureSingle };
