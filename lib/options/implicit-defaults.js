'use strict';

// Five options have no fixed value unless the application sets them: for example, `sentinelTimeout` then
// grows with the round-trip time, and the number of queued commands is unlimited. Applications still expect
// to read a value from `client.options`. Neither the addon nor a copy of the options may mistake these values
// for settings of the application. So four are not enumerable, and `maxRetriesPerRequest` has a placeholder.

const IMPLICIT_DEFAULTS = {
  answerDeadline: 600_000,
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

/**
 * Marks the options of the helpers' client, whose commands wait longer while nothing answers, as those of
 * realtimedb-helpers do. Object spread copies a symbol, and ioredis ignores it.
 */
const WAITS_FOR_ANSWER = Symbol.for('@jambonz/redis-native/waits-for-answer');

/**
 * The `answerDeadline` of the helpers' client. If packets are dropped, ioredis keeps a command for about 19 minutes:
 * Linux retransmits for 15, and then 20 attempts to connect time out.
 */
const HELPERS_ANSWER_DEADLINE_MS = 20 * 60_000;

/** The largest deadline, 24 days, stands for no deadline. */
const NO_DEADLINE_MS = 2 ** 31;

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

/**
 * @param {Record<string, any>} options
 * @returns {number | undefined} the `answerDeadline` that follows from other options, if any
 */
function impliedAnswerDeadline(options) {
  if (options.commandDeadline !== undefined) return options.commandDeadline;
  // With ioredis, `maxRetriesPerRequest: null` is the way to wait for Redis for as long as it takes.
  if (options.maxRetriesPerRequest === null) return NO_DEADLINE_MS;
  return WAITS_FOR_ANSWER in options ? HELPERS_ANSWER_DEADLINE_MS : undefined;
}

/** @param {Record<string, any>} options */
function addImplicitDefaults(options) {
  const deadline = impliedAnswerDeadline(options);
  if (options.answerDeadline === undefined && deadline !== undefined)
    Object.defineProperty(options, 'answerDeadline', implicitProperty('answerDeadline', deadline));
  for (const { name, property } of PROPERTIES) {
    if (options[name] === undefined) Object.defineProperty(options, name, property);
  }
  if (options.maxRetriesPerRequest === undefined) options.maxRetriesPerRequest = UNSET_RETRIES;
}

/**
 * @param {{answerDeadline?: number, commandDeadline?: number}} options
 * @returns {boolean} whether commands wait for a connection and for a reply without a deadline
 */
const waitsWithoutLimit = ({ answerDeadline, commandDeadline }) =>
  answerDeadline === NO_DEADLINE_MS && commandDeadline === undefined;

module.exports = {
  IMPLICIT_DEFAULTS,
  NO_DEADLINE_MS,
  UNSET_RETRIES,
  WAITS_FOR_ANSWER,
  addImplicitDefaults,
  waitsWithoutLimit
};
