'use strict';

// Five options have no fixed value unless the application sets them: for example, `sentinelTimeout` then
// grows with the round-trip time, and the number of queued commands is unlimited. Applications still expect
// to read a value from `client.options`. Neither the addon nor a copy of the options may mistake these values
// for settings of the application. So four are not enumerable, and `maxRetriesPerRequest` has a placeholder.

const { DEFAULT_DEADLINES_MS, deadlinesOf } = require('./deadlines');

const IMPLICIT_DEFAULTS = {
  answerDeadline: DEFAULT_DEADLINES_MS.reply,
  heartbeatInterval: 5000,
  queueMaxCommands: 100_000,
  sentinelTimeout: 400
};

/**
 * The value of a `maxRetriesPerRequest` that the application has not set. A copy of the options may go to
 * ioredis, where a BullMQ worker requires a falsy value. `undefined` would mean 20 there, and `null` means no
 * deadline here.
 */
const UNSET_RETRIES = false;

/** Every `client.options` has these, and so has any copy of it, even through JSON. An application sets few of them. */
const MARKS_OF_A_COPY = ['holdLimit', 'queueMaxBytes', 'reconnectDelayMax', 'waitTimeout'];

/**
 * Tells the placeholder from a `false` that the application has set, which means no limit, as in ioredis.
 * @param {Record<string, any>} given
 * @returns {{maxRetriesPerRequest?: null}} the value that replaces a `false`
 */
function resolveFalseRetries(given) {
  if (given.maxRetriesPerRequest !== UNSET_RETRIES) return {};
  return { maxRetriesPerRequest: MARKS_OF_A_COPY.every((name) => name in given) ? undefined : null };
}

/** @param {unknown} value */
const ordinaryProperty = (value) => ({ value, configurable: true, enumerable: true, writable: true });

/**
 * @param {string} name
 * @param {number} value
 * @returns {PropertyDescriptor} an accessor that becomes an ordinary property when a value is assigned
 */
const implicitProperty = (name, value) => ({
  configurable: true,
  enumerable: false,
  get: () => value,
  set(assigned) {
    Object.defineProperty(this, name, ordinaryProperty(assigned));
  }
});

const PROPERTIES = Object.entries(IMPLICIT_DEFAULTS).map(([name, value]) => ({
  name,
  property: implicitProperty(name, value)
}));

/** @param {Record<string, any>} options */
function addImplicitDefaults(options) {
  const { connected } = deadlinesOf(options);
  if (options.answerDeadline === undefined && connected !== IMPLICIT_DEFAULTS.answerDeadline)
    Object.defineProperty(options, 'answerDeadline', implicitProperty('answerDeadline', connected));
  for (const { name, property } of PROPERTIES) {
    if (options[name] === undefined) Object.defineProperty(options, name, property);
  }
  if (options.maxRetriesPerRequest === undefined) options.maxRetriesPerRequest = UNSET_RETRIES;
}

module.exports = { addImplicitDefaults, resolveFalseRetries };
