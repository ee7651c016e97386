'use strict';

// The placeholder that `client.options` shows if the application has not set `maxRetriesPerRequest`.

/**
 * The value of a `maxRetriesPerRequest` that the application has not set. A copy of the options may go to
 * ioredis, where a BullMQ worker requires a falsy value. `undefined` would mean 20 there, and `null` means no
 * deadline here.
 */
const UNSET_RETRIES = false;

/** Every `client.options` has these, and so has any copy of it, even through JSON. An application sets few of them. */
const MARKS_OF_A_COPY = ['holdLimit', 'queueMaxBytes', 'reconnectDelayMax', 'waitTimeout'];

/** @param {Record<string, any>} given */
const isCopy = (given) => MARKS_OF_A_COPY.every((name) => name in given);

/**
 * Tells the placeholder from a `false` that the application has set, which means no limit, as in ioredis.
 * @param {Record<string, any>} given
 * @returns {{maxRetriesPerRequest?: null}} the value that replaces a `false`
 */
function resolveFalseRetries(given) {
  if (given.maxRetriesPerRequest !== UNSET_RETRIES) return {};
  return { maxRetriesPerRequest: isCopy(given) ? undefined : null };
}

module.exports = { UNSET_RETRIES, isCopy, resolveFalseRetries };
