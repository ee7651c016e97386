'use strict';

// Decides when the promise of `connect()` settles.

const { clearTimeout, performance, setTimeout } = require('../../clock');
const { MAX_TIMER_MS } = require('../../connection/durations');
const { closedError } = require('../../errors');

const EVENTS = ['connecting', 'ready', 'reconnecting', 'end'];

/**
 * Returns whether an attempt may have failed only because the Sentinels are slow, or are still starting.
 * @param {Error & {code?: string}} error
 * @param {boolean} isLoginRejected
 */
const awaitsSentinels = ({ code }, isLoginRejected) =>
  code === 'ERR_REDIS_MASTER_UNKNOWN' || (code === 'ERR_REDIS_SENTINELS_UNREACHABLE' && !isLoginRejected);

/**
 * Resolves when the client is ready, and rejects if its next connection attempt fails. While no Sentinel
 * reports a master, further attempts count until `connectTimeout` has passed.
 * @param {import('node:events').EventEmitter} client
 * @param {Pick<import('./lifecycle').Lifecycle, 'status' | 'isConnected' | 'lastError' | 'isLoginRejected'>} state
 * @param {number | undefined} connectTimeout
 * @returns {Promise<void>}
 */
function waitUntilReady(client, state, connectTimeout) {
  const earlierError = state.lastError;
  const end = performance.now() + (connectTimeout || Infinity);
  const currentError = () => (state.lastError !== earlierError && state.lastError) || closedError();
  let hasStarted = false;
  /** @type {NodeJS.Timeout | undefined} */
  let timer;

  return new Promise((resolve, reject) => {
    const settle = () => {
      clearTimeout(timer);
      for (const event of EVENTS) client.off(event, onStatus);
      if (state.status === 'ready') resolve();
      else reject(currentError());
    };
    // If a connection exists when the time is up, it is about to be ready or lost, and that decides.
    const onTimeout = () => state.isConnected || settle();
    const onStatus = () => {
      if (state.status === 'connecting') hasStarted = true;
      else if (state.status !== 'reconnecting') settle();
      // Before the attempt has started, `reconnecting` belongs to the previous one.
      else if (hasStarted) onFailure();
    };
    const onFailure = () => {
      const remaining = end - performance.now();
      if (remaining <= 0 || !awaitsSentinels(currentError(), state.isLoginRejected)) return settle();
      clearTimeout(timer);
      timer = setTimeout(onTimeout, Math.min(remaining, MAX_TIMER_MS)).unref();
    };

    for (const event of EVENTS) client.on(event, onStatus);
  });
}

module.exports = { waitUntilReady };
