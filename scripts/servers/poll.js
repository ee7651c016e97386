'use strict';

const { setTimeout: sleep } = require('node:timers/promises');

const MIN_PAUSE_MS = 5;
const MAX_PAUSE_MS = 100;

/**
 * Pauses between two checks, for a tenth of the time that has been waited. Most checks open a connection, so a fixed
 * short pause would use a third of a processor for the seconds that the Sentinels take.
 * @param {number} waited ms
 */
const pauseAfter = (waited) => sleep(Math.min(Math.max(waited / 10, MIN_PAUSE_MS), MAX_PAUSE_MS));

/**
 * Polls until `complaint` returns nothing.
 * @param {() => Promise<string | undefined>} complaint what is still wrong; an exception counts as one
 * @param {{timeout: number, what: string}} options timeout in ms; `what` begins the message of the error
 * @returns {Promise<void>}
 */
async function pollUntilNo(complaint, { timeout, what }) {
  const start = Date.now();
  for (;;) {
    const reason = await complaint().catch((error) => error.message);
    if (!reason) return;
    const waited = Date.now() - start;
    if (waited > timeout) throw new Error(`${what} after ${timeout} ms: ${reason}`);
    await pauseAfter(waited);
  }
}

module.exports = { pauseAfter, pollUntilNo };
