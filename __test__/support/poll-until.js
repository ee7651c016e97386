'use strict';

const { pauseAfter } = require('../../scripts/servers/poll');

/** Far more than any condition needs on a busy machine, and less than the time limit of a test. */
const TIMEOUT_MS = 110_000;

/**
 * Polls until `check` returns a truthy value, for conditions without an event, such as replication.
 * @param {() => unknown} check may be asynchronous; an exception ends the wait
 * @param {{timeout?: number}} [options] in ms
 */
async function pollUntil(check, { timeout = TIMEOUT_MS } = {}) {
  const start = performance.now();
  while (!(await check())) {
    const waited = performance.now() - start;
    if (waited > timeout) throw new Error(`still false after ${timeout} ms: ${check}`);
    await pauseAfter(waited);
  }
}

module.exports = { pollUntil };
