'use strict';

// What stands in the place of a connection while commands cannot simply be sent.

const { BYTES, IDEMPOTENT } = require('../commands/delivery');
const { FAILURES } = require('../connection/native/shared');
const { commandError } = require('../connection/replies/failures');
const { RedisError, ReplyError, closed } = require('../errors');

/** @typedef {import('./core').Core} Core */
/**
 * @typedef {object} Way
 * @property {(name: string, args: Argument[], flags: number, timeout: number) => Promise<any>} request
 * @property {(name: string, commands: Argument[][], flags: number, timeout: number) => Promise<any[]>} requestGroup
 * @property {Set<string>} [passes] commands that take their own route nevertheless; all, if it is missing
 */
/** @typedef {import('../connection/encode').Argument} Argument */

/** @type {Record<string, (name: string) => Error>} */
const REFUSALS = {
  closed,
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
 * @returns {Way} refuses every command
 */
function refusing(core, why, when = Promise.resolve()) {
  const refuse = (/** @type {string} */ name) => {
    const error = REFUSALS[why](name);
    core.observation.failed(error);
    return core.reportUnhandled(when.then(() => Promise.reject(error)));
  };
  return { request: refuse, requestGroup: refuse, passes: QUIT };
}

/** @param {Core} core @returns {Way} opens the client with the first command */
function unopened(core) {
  const opened = () => {
    core.open();
    return core.way;
  };
  return {
    request: (...one) => opened().request(...one),
    requestGroup: (...all) => opened().requestGroup(...all)
  };
}

/** @param {Core} core @returns {Way} while the client has subscriptions */
function subscribed(core) {
  const refused = refusing(core, 'subscriber');
  return {
    ...refused,
    passes: SUBSCRIPTIONS,
    request(name, args, flags, timeout) {
      if (name !== 'ping') return refused.request(name, args, flags, timeout);
      const reply = core.connection.request(name, args, flags | IDEMPOTENT, timeout);
      // In RESP2, a subscriber gets an array: `pong`, and the argument.
      const pong = reply
        .then((said) => (Array.isArray(said) ? said[1] : said))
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
const collecting = (core, pipeline, begun) => ({
  pipeline,
  passes: BESIDE,
  /** @type {(name: string, args: Argument[], asBytes: boolean, script?: import('./scripts').AddedScript) => Promise<any>} */
  add(name, args, asBytes, script) {
    pipeline._enqueue({ name, args, asBytes, callback: undefined, script });
    return begun.then(() => (asBytes ? Buffer.from('QUEUED') : 'QUEUED'));
  },
  /** @type {Way['request']} */
  request(name, args, flags) {
    if (Object.hasOwn(NOT_QUEUED, name))
      return core.reportUnhandled(begun.then(() => Promise.reject(new ReplyError(NOT_QUEUED[name], name))));
    return this.add(name, args, (flags & BYTES) !== 0);
  },
  /** @type {Way['requestGroup']} */
  requestGroup: (...commands) => (core.detour ?? core.connection).requestGroup(...commands)
});

/**
 * Is refused where MULTI would be, and answered when that would be: after earlier commands, so that what their callbacks
 * call is a part of the transaction.
 * @param {Core} core
 * @param {import('./pipeline').Pipeline} pipeline an empty `multi()`
 */
function beginTransaction(core, pipeline) {
  if (core.status === 'wait') core.open();
  const { deadline, way } = core;
  if (way.passes !== undefined) return way.request('multi', ['multi'], 0, deadline);
  // If there is no answer, `exec()` tells.
  const begun = (core.detour?.connection() ?? core.connection).answered(deadline).catch(() => undefined);
  core.transaction = collecting(core, pipeline, begun);
  core.steer();
  return begun.then(() => 'OK');
}

module.exports = { beginTransaction, collecting, refusing, subscribed, unopened };
