'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { quantile } = require('../stats');
const { readClocks } = require('./clocks');

/** The pause before each burst, in which the client has nothing to do. */
const IDLE_MS = 2;

/**
 * Starts `size` operations in one tick and waits for all of them, again and again for `ms` milliseconds.
 * @param {import('../types').Operation} operation
 * @param {{size: number, ms: number}} how
 * @returns {Promise<import('../types').Sample>} times are milliseconds, per burst
 */
async function measureBursts(operation, { size, ms }) {
  await operation.prepare?.();
  /** @type {number[]} */
  const times = [];
  const start = readClocks();
  do {
    await sleep(IDLE_MS);
    const begin = performance.now();
    const replies = await Promise.all(Array.from({ length: size }, (_, i) => operation.run(i)));
    times.push(performance.now() - begin);
    operation.check(size - 1, replies.at(-1));
  } while (performance.now() < start.wall / 1000 + ms);
  const end = readClocks();

  await operation.verify?.(size);
  return { ms: quantile(times, 0.5), mainCpu: (end.main - start.main) / 1000 / times.length };
}

module.exports = { measureBursts };
