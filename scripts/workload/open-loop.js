'use strict';

const TICK_MS = 5;
/** A process that was paused does not start everything that it missed at once. */
const MAX_CATCH_UP_MS = 50;

/**
 * Starts work at a fixed rate without waiting for earlier work, as phone calls arrive during an outage.
 * @param {number} perSecond
 * @param {(serial: number) => unknown} start
 * @returns {() => void} stops the load
 */
function openLoop(perSecond, start) {
  let due = 0;
  let serial = 0;
  let last = performance.now();
  const timer = setInterval(() => {
    const now = performance.now();
    due += (Math.min(now - last, MAX_CATCH_UP_MS) / 1000) * perSecond;
    last = now;
    for (; due >= 1; due--) start(serial++);
  }, TICK_MS);
  return () => clearInterval(timer);
}

module.exports = { openLoop };
