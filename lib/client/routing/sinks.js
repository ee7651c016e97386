'use strict';

// A command sink takes the commands of a client. Normally it is the main connection. The sinks in this file
// replace it while commands cannot simply be sent.

const { BYTES, IDEMPOTENT } = require('../../commands/delivery');
const { FAILURES } = require('../../connection/native/shared');
const { commandError } = require('../../connection/replies/failures');
const { RedisError, closedError } = require('../../errors');

/** @typedef {Pick<import('../core').Core, 'lifecycle' | 'metrics' | 'onRequestFailed' | 'reportUnhandled' | 'router' | 'sink' | 'transaction'>} CoreParts */
/**
 * @typedef {object} CommandSink
 * @property {(name: string, args: Argument[], flags: number, timeout: number) => Promise<any>} request
 * @property {import('../../connection/connection').Connection['requestGroup']} requestGroup
 * @property {Set<string>} [allowedCommands] the commands that still run their handlers; without this
 *   property, all do
 * @property {Rejection} [rejection] why the sink rejects commands, if it does
 */
/** @typedef {'closed' | 'offline' | 'monitoring' | 'subscriber'} Rejection */
/** @typedef {import('../../connection/encode').Argument} Argument */

/** @type {Record<string, (name: string) => Error>} */
const REJECTIONS = {
  closed: closedError,
  offline: (name) => commandError(FAILURES.OFFLINE, 'no connection and enableOfflineQueue is false', name),
  monitoring: () =>
    new RedisError("Connection is in monitoring mode, can't process commands.", 'ERR_REDIS_MONITORING'),
  subscriber: () =>
    new RedisError(
      'Connection in subscriber mode, only subscriber commands may be used',
      'ERR_REDIS_SUBSCRIBER_MODE'
    )
};

const QUIT = new Set(['quit']);
/** Without a connection, UNWATCH is rejected too, but its handler still ends the watch. */
const ENDS_WATCH = new Set(['quit', 'unwatch']);
const SUBSCRIPTIONS = new Set(
  'quit subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe'.split(' ')
);

/**
 * @param {CoreParts} core
 * @param {Rejection} reason
 * @param {Promise<void>} [when]
 * @returns {CommandSink} a sink that rejects every command
 */
function rejectingSink(core, reason, when = Promise.resolve()) {
  const reject = (/** @type {string} */ name, /** @type {number} */ commands) => {
    const error = REJECTIONS[reason](name);
    core.metrics.submitted += commands;
    core.onRequestFailed(error, commands);
    return core.reportUnhandled(when.then(() => Promise.reject(error)));
  };
  return {
    rejection: reason,
    request: (name) => reject(name, 1),
    requestGroup: ({ name, commands }) => reject(name, commands.length),
    allowedCommands: QUIT
  };
}

/**
 * An inline transaction goes on collecting commands. If one were rejected, `exec()` could commit the others.
 * @param {CoreParts} core
 * @returns {CommandSink} a sink for a client that has neither a connection nor an offline queue
 */
function offlineSink(core) {
  const { transaction } = core;
  const rejecting = rejectingSink(core, 'offline');
  if (transaction === undefined) return { ...rejecting, allowedCommands: ENDS_WATCH };
  return {
    ...rejecting,
    allowedCommands: transaction.allowedCommands,
    request: (...one) => transaction.request(...one)
  };
}

/**
 * @param {CoreParts} core
 * @returns {CommandSink} a sink that opens the client at the first command
 */
function lazyConnectSink(core) {
  const opened = () => {
    core.lifecycle.open();
    return core.sink;
  };
  return {
    request: (...one) => opened().request(...one),
    requestGroup: (group) => opened().requestGroup(group)
  };
}

/**
 * @param {CoreParts} core
 * @returns {CommandSink} a sink for subscriber mode, which allows only PING and subscription commands
 */
function subscriberSink(core) {
  const rejecting = rejectingSink(core, 'subscriber');
  return {
    ...rejecting,
    allowedCommands: SUBSCRIPTIONS,
    request(name, args, flags, timeout) {
      if (name !== 'ping') return rejecting.request(name, args, flags, timeout);
      const reply = core.router.main.request(name, args, flags | IDEMPOTENT, timeout);
      // In RESP2, a subscriber receives an array of `pong` and the argument.
      const pong = reply
        .then((value) => (Array.isArray(value) ? value[1] : value))
        .then((text) => (text.length > 0 ? text : 'PONG'));
      return core.reportUnhandled(pong.then((text) => (flags & BYTES ? Buffer.from(text) : String(text))));
    }
  };
}

module.exports = { offlineSink, rejectingSink, subscriberSink, lazyConnectSink };
