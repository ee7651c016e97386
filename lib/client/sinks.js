'use strict';

// What stands in the place of a connection while commands cannot simply be sent.

const { BYTES, IDEMPOTENT } = require('../commands/delivery');
const { FAILURES } = require('../connection/native/shared');
const { commandError } = require('../connection/replies/failures');
const { RedisError, ReplyError, closedError } = require('../errors');

/** @typedef {import('./core').Core} Core */
/**
 * @typedef {object} CommandSink
 * @property {(name: string, args: Argument[], flags: number, timeout: number) => Promise<any>} request
 * @property {(name: string, commands: Argument[][], flags: number, timeout: number) => Promise<any[]>} requestGroup
 * @property {Set<string>} [allowedCommands] commands that take their own route nevertheless; all, if it is missing
 */
/** @typedef {import('../connection/encode').Argument} Argument */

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
const SUBSCRIPTIONS = new Set(
  'quit subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe'.split(' ')
);
/** An open transaction does not take these. */
const BESIDE = new Set(['exec', 'discard', 'quit']);
/** What Redis 7 answers to these within a transaction, which goes on. @type {Record<string, string>} */
const NOT_QUEUED = {
  multi: 'ERR MULTI calls can not be nested',
  watch: 'ERR WATCH inside MULTI is not allowed'
};

/**
 * @param {Core} core
 * @param {'closed' | 'offline' | 'monitoring' | 'subscriber'} why
 * @param {Promise<void>} [when]
 * @returns {CommandSink} refuses every command
 */
function rejectingSink(core, why, when = Promise.resolve()) {
  const refuse = (/** @type {string} */ name) => {
    const error = REJECTIONS[why](name);
    core.metrics.failed(error);
    return core.reportUnhandled(when.then(() => Promise.reject(error)));
  };
  return { request: refuse, requestGroup: refuse, allowedCommands: QUIT };
}

/** @param {Core} core @returns {CommandSink} opens the client with the first command */
function lazyConnectSink(core) {
  const opened = () => {
    core.open();
    return core.sink;
  };
  return {
    request: (...one) => opened().request(...one),
    requestGroup: (...all) => opened().requestGroup(...all)
  };
}

/** @param {Core} core @returns {CommandSink} while the client has subscriptions */
function subscriberSink(core) {
  const refused = rejectingSink(core, 'subscriber');
  return {
    ...refused,
    allowedCommands: SUBSCRIPTIONS,
    request(name, args, flags, timeout) {
      if (name !== 'ping') return refused.request(name, args, flags, timeout);
      const reply = core.connection.request(name, args, flags | IDEMPOTENT, timeout);
      // In RESP2, a subscriber gets an array: `pong`, and the argument.
      const pong = reply
        .then((value) => (Array.isArray(value) ? value[1] : value))
        .then((text) => (text.length > 0 ? text : 'PONG'));
      return core.reportUnhandled(pong.then((text) => (flags & BYTES ? Buffer.from(text) : String(text))));
    }
  };
}

/**
 * Collects commands since `multi({ pipeline: false })`, whoever calls them, as in ioredis.
 * @param {Core} core
 * @param {import('./pipeline').Pipeline} pipeline an empty `multi()`
 * @param {Promise<unknown>} begun
 */
const transactionSink = (core, pipeline, begun) => ({
  pipeline,
  allowedCommands: BESIDE,
  /** @type {(name: string, args: Argument[], asBytes: boolean, script?: import('./scripts').DefinedScript) => Promise<any>} */
  add(name, args, asBytes, script) {
    pipeline._enqueue({ name, args, asBytes, callback: undefined, script });
    return begun.then(() => (asBytes ? Buffer.from('QUEUED') : 'QUEUED'));
  },
  /** @type {CommandSink['request']} */
  request(name, args, flags) {
    if (Object.hasOwn(NOT_QUEUED, name))
      return core.reportUnhandled(begun.then(() => Promise.reject(new ReplyError(NOT_QUEUED[name], name))));
    return this.add(name, args, (flags & BYTES) !== 0);
  },
  /** @type {CommandSink['requestGroup']} */
  requestGroup: (...commands) => (core.redirect ?? core.connection).requestGroup(...commands)
});

/**
 * Is refused where MULTI would be, and answered when that would be: after earlier commands, so that what their callbacks
 * call is a part of the transaction.
 * @param {Core} core
 * @param {import('./pipeline').Pipeline} pipeline an empty `multi()`
 */
function beginTransaction(core, pipeline) {
  if (core.status === 'wait') core.open();
  const { deadline, sink } = core;
  if (sink.allowedCommands !== undefined) return sink.request('multi', ['multi'], 0, deadline);
  // If there is no answer, `exec()` tells.
  const begun = (core.redirect?.connection() ?? core.connection)
    .waitForPending(deadline)
    .catch(() => undefined);
  core.transaction = transactionSink(core, pipeline, begun);
  core.updateSink();
  return begun.then(() => 'OK');
}

module.exports = { beginTransaction, transactionSink, rejectingSink, subscriberSink, lazyConnectSink };
