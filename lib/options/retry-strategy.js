'use strict';

/** @typedef {import('../types').Options} Options */

/** The addon takes delays as 32-bit numbers, which allows 49 days. */
const MAX_DELAY_MS = 2 ** 32 - 1;

/**
 * Recognizes default strategies. Every client has a strategy in its options, because some packages call it.
 * @type {WeakSet<object>}
 */
const DEFAULT_STRATEGIES = new WeakSet();

/** @param {Options} options */
function defaultStrategy(options) {
  const strategy = (/** @type {number} */ failures) => defaultRetryDelay(options, failures);
  DEFAULT_STRATEGIES.add(strategy);
  return strategy;
}

/** @param {any} strategy */
const isDefaultStrategy = (strategy) => DEFAULT_STRATEGIES.has(strategy);

/**
 * Returns the delay before the next connection attempt.
 * @param {Options} options
 * @param {number} failures the number of consecutive lost connections and failed attempts
 * @param {boolean} bySentinels true if no Sentinel replies, or none knows the master name
 * @returns {number | undefined} milliseconds, or undefined if the client is to close
 */
function retryDelay(options, failures, bySentinels) {
  const strategy = bySentinels ? options.sentinelRetryStrategy : options.retryStrategy;
  if (strategy === undefined) return defaultRetryDelay(options, failures);
  const delay = strategy === null ? undefined : strategy(failures);
  if (typeof delay !== 'number') return undefined;
  // NaN usually comes from an unset variable. ioredis would retry without any delay, forever.
  if (Number.isNaN(delay)) return defaultRetryDelay(options, failures);
  return Math.min(Math.max(Math.ceil(delay), 0), MAX_DELAY_MS);
}

/**
 * @param {Pick<Options, 'reconnectDelay' | 'reconnectDelayMax'>} options
 * @param {number} failures
 */
function defaultRetryDelay({ reconnectDelay, reconnectDelayMax }, failures) {
  return Math.min(reconnectDelay * failures, reconnectDelayMax);
}

module.exports = { defaultStrategy, isDefaultStrategy, defaultRetryDelay, retryDelay };
