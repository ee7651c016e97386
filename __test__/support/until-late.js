'use strict';

const { setTimeout: sleep } = require('node:timers/promises');

/**
 * Waits until the helpers regard a pending request for a queue as late. They count a second in steps of 100 ms, each of
 * which takes longer on a busy machine.
 */
async function untilLate() {
  for (let step = 0; step < 13; step++) await sleep(100);
}

module.exports = { untilLate };
