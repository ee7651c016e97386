'use strict';

const { setTimeout: sleep } = require('node:timers/promises');

const POLL_INTERVAL_MS = 5;

/**
 * @template T
 * @param {() => T | Promise<T>} check
 * @param {number} timeoutMs
 * @param {number} [intervalMs]
 * @returns {Promise<T | undefined>} the first truthy result, or undefined after the timeout
 */
async function until(check, timeoutMs, intervalMs = POLL_INTERVAL_MS) {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const result = await check();
    if (result) return result;
    if (performance.now() > deadline) return undefined;
    await sleep(intervalMs);
  }
}

module.exports = { until };
