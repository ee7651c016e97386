'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { readClocks } = require('./clocks');

const TICK_MS = 1;
/** Caps the backlog of a client that cannot keep up. */
const MAX_IN_FLIGHT = 3_000;
const SETTLE_LIMIT_MS = 10_000;

/**
 * Computes a quantile of how long an event that arrives at a random moment waits for the event loop. An event that
 * arrives during an iteration of length d waits between 0 and d, uniformly. So the share of events that wait longer
 * than w is the sum of (d - w) over all iterations longer than w, divided by the total time.
 *
 * @param {number[]} lengths
 * @param {number} fraction 0.99 is the 99th percentile
 * @returns {number} in the unit of the lengths
 */
function arrivalDelay(lengths, fraction) {
  const descending = Float64Array.from(lengths).sort().reverse();
  const whole = descending.reduce((sum, length) => sum + length, 0);
  const share = (1 - fraction) * whole;
  let longer = 0;
  for (let count = 1; count <= descending.length; count++) {
    longer += descending[count - 1];
    // If exactly `count` iterations are longer than w, then longer - count * w = share.
    const wait = (longer - share) / count;
    if (wait >= (descending[count] ?? 0)) return wait;
  }
  return 0;
}

/**
 * Measures the event loop delay while commands are sent at a fixed rate, without waiting for replies.
 *
 * The loop is kept turning, so that each turn can be timed. Node's own monitor of delays goes by timers, which are
 * late by up to a millisecond in a process that does nothing; here that would be more than what is measured.
 *
 * @param {import('../types').Operation} operation
 * @param {{perSecond: number, ms: number}} load
 * @returns {Promise<import('../types').Sample>} times are microseconds
 */
async function measurePaced(operation, { perSecond, ms }) {
  const load = startLoad(operation, perSecond);
  const stopTiming = timeIterations();
  const before = readClocks();
  await sleep(ms);
  const after = readClocks();
  const lengths = stopTiming();
  const sent = await load.stop();
  return {
    opsPerSecond: (sent / (after.wall - before.wall)) * 1e6,
    delayP50: arrivalDelay(lengths, 0.5) * 1000,
    delayP99: arrivalDelay(lengths, 0.99) * 1000,
    longestIteration: lengths.reduce((longest, length) => Math.max(longest, length), 0) * 1000
  };
}

/** @returns {() => number[]} stops, and returns the length of each event loop iteration in milliseconds */
function timeIterations() {
  /** @type {number[]} */
  const lengths = [];
  let last = performance.now();
  let stopped = false;
  setImmediate(function iteration() {
    const now = performance.now();
    lengths.push(now - last);
    last = now;
    if (!stopped) setImmediate(iteration);
  });
  return () => {
    stopped = true;
    return lengths;
  };
}

/**
 * @param {import('../types').Operation} operation
 * @param {number} perSecond
 */
function startLoad(operation, perSecond) {
  const start = performance.now();
  let [sent, settled] = [0, 0];
  /** @type {unknown} */
  let failure;
  const send = async () => {
    const loop = sent++;
    try {
      operation.check(loop, await operation.run(loop));
    } catch (error) {
      failure ??= error;
    }
    settled++;
  };
  const timer = setInterval(() => {
    const due = Math.floor(((performance.now() - start) * perSecond) / 1000);
    while (sent < due && sent - settled < MAX_IN_FLIGHT) send();
  }, TICK_MS);
  return {
    async stop() {
      clearInterval(timer);
      const latest = performance.now() + SETTLE_LIMIT_MS;
      while (settled < sent && performance.now() < latest) await sleep(TICK_MS);
      if (failure) throw failure;
      if (settled < sent) throw new Error(`${sent - settled} commands got no reply`);
      return sent;
    }
  };
}

module.exports = { measurePaced };
