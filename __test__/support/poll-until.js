'use strict';

const INTERVAL_MS = 5;
/** Far more than any condition needs on a busy machine, and less than the time limit of a test. */
const TIMEOUT_MS = 110_000;

/**
 * Polls until `check` returns a truthy value, for conditions without an event, such as replication.
 * @param {() => unknown} check may be asynchronous; an exception ends the wait
 * @param {{timeout?: number}} [options] in ms
 */
async function pollUntil(check, { timeout = TIMEOUT_MS } = {}) {
  const deadline = performance.now() + timeout;
  while (!(await check())) {
    if (performance.now() > deadline) throw new Error(`still false after ${timeout} ms: ${check}`);
    await new Promise((resolve) => setTimeout(resolve, INTERVAL_MS));
  }
}

module.exports = { pollUntil };
