'use strict';

// Collects the commands after `multi({ pipeline: false })`, so that the transaction is sent as one request.
//
//   multi({ pipeline: false })    PING
//   set('k', 1)                   (nothing yet; the client itself replies QUEUED)
//   exec()                        MULTI, SET k 1, EXEC

const { BYTES, USER_TIMEOUT } = require('../../commands/delivery');
const { snapshot } = require('../../connection/encode');
const { ReplyError } = require('../../errors');

/** @typedef {import('../core').Core} Core */
/** @typedef {import('../pipelines/pipeline').Pipeline} Pipeline */
/** @typedef {import('../routing/sinks').CommandSink} CommandSink */
/** @typedef {import('../../connection/encode').Argument} Argument */

/** These commands run their own handlers instead of being queued. */
const NOT_QUEUED = new Set(['exec', 'discard', 'quit']);

/**
 * Redis 7 replies with these errors inside a transaction, and the transaction stays open.
 * @type {Record<string, string>}
 */
const ERROR_REPLIES = {
  multi: 'ERR MULTI calls can not be nested',
  watch: 'ERR WATCH inside MULTI is not allowed'
};

/**
 * The sink after `multi({ pipeline: false })`. As in ioredis, it takes the commands of all callers. They are
 * collected here and sent together by `exec()`.
 */
class InlineTransaction {
  allowedCommands = NOT_QUEUED;
  #client;
  #pipeline;
  #started;

  /**
   * @param {{router: {sink: CommandSink}} & Pick<Core, 'reportUnhandled'>} client
   * @param {Pipeline} pipeline an empty `multi()`
   * @param {Promise<unknown>} started resolves when the server would have replied to MULTI
   */
  constructor(client, pipeline, started) {
    this.#client = client;
    this.#pipeline = pipeline;
    this.#started = started;
  }

  /**
   * @param {string} name
   * @param {Argument[]} args
   * @param {boolean} asBytes
   * @param {import('../handlers/scripts').DefinedScript} [script]
   * @returns {Promise<any>}
   */
  add(name, args, asBytes, script) {
    this.#pipeline._enqueue({ name, args: snapshot(args), asBytes, callback: undefined, script });
    return this.#started.then(() => (asBytes ? Buffer.from('QUEUED') : 'QUEUED'));
  }

  /** @param {boolean} asBytes true to return all replies as Buffers */
  exec(asBytes) {
    if (asBytes) for (const queued of this.#pipeline._queue.slice(1)) queued.asBytes = true;
    return this.#pipeline.exec();
  }

  /** @type {CommandSink['request']} */
  request(name, args, flags) {
    if (!Object.hasOwn(ERROR_REPLIES, name)) return this.add(name, args, (flags & BYTES) !== 0);
    const rejected = this.#started.then(() => Promise.reject(new ReplyError(ERROR_REPLIES[name], name)));
    return this.#client.reportUnhandled(rejected);
  }

  /**
   * Groups, such as other transactions, are sent at once.
   * @type {CommandSink['requestGroup']}
   */
  requestGroup(group) {
    return this.#client.router.sink.requestGroup(group);
  }
}

/**
 * Behaves as if MULTI were sent. It is rejected when MULTI would be, and resolves after the replies to
 * earlier commands, so that commands from their callbacks become part of the transaction.
 * @param {import('../handle').HandleState} handle
 * @param {Pipeline} pipeline an empty `multi()`
 */
function beginTransaction({ core, deadline, commandFlags }, pipeline) {
  if (core.lifecycle.status === 'wait') core.lifecycle.open();
  const { sink } = core;
  if (sink.allowedCommands !== undefined) return sink.request('multi', ['multi'], 0, deadline);

  // If the server does not reply, `exec()` reports the error.
  const started = core.router
    .next()
    .waitForPending(deadline, commandFlags & USER_TIMEOUT)
    .catch(() => undefined);
  core.setTransaction(new InlineTransaction(core, pipeline, started));
  return started.then(() => 'OK');
}

exports.InlineTransaction = InlineTransaction;
exports.beginTransaction = beginTransaction;
