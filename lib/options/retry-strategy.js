'use strict';

/** @typedef {import('../types').Options} Options */

/** The native half takes delays as 32-bit numbers: 49 days. */
const MAX_DELAY_MS = 2 ** 32 - 1;

/**
 * Default strategies. Clients have one in their options, because some packages call it.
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
 * The delay before the next attempt to connect.
 * @param {Options} options
 * @param {number} failures consecutive lost connections and failed attempts
 * @param {boolean} bySentinels no Sentinel answers, or none knows the name
 * @returns {number | undefined} milliseconds; undefined: the client closes
 */
function retryDelay(options, failures, bySentinels) {
  const strategy = bySentinels ? options.sentinelRetryStrategy : options.retryStrategy;
  if (strategy === undefined) return defaultRetryDelay(options, failures);
  const delay = strategy === null ? undefined : strategy(failures);
  if (typeof delay !== 'number') return undefined;
  // From a calculation with something that is not set. ioredis tries again at once, and for ever.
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
