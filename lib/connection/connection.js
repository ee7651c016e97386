'use strict';

const { Batch, CLOSED_BATCH } = require('./batch');
const { clearTimeout, nextTick, performance, setTimeout } = require('../clock');
const { IDEMPOTENT } = require('../commands/delivery');
const { RedisError, ReplyError, closedError, withCommandName } = require('../errors');
const { isObserved } = require('../metrics/trace');
const { createNative } = require('./native/create-native');
const { FAILURES } = require('./native/shared');
const { PendingTable, capture, newPending, applyCallerStack } = require('./pending');
const { sweepRegularly } = require('./sweeper');
const { commandError } = require('./replies/failures');
const { NativeFailure } = require('./replies/tape');
const { createReader } = require('./replies/tape-variants');
const { PushQueue } = require('./replies/push-queue');
const { CLOSE_TIMEOUT_MS } = require('./durations');
const { rejectOrReport } = require('./unhandled');

/**
 * The reply tape, which all clients of a thread share, because each takes its replies in one go. Longer batches of
 * replies arrive in an array of their own.
 */
const tape = new Uint32Array(16 * 1024);
/** The id of messages that answer no request; `src/client/messages.rs` writes it. */
const PUSH_MESSAGE_ID = 2 ** 32 - 1;

/** @typedef {import('./pending').Pending} Pending */

/** One native client and its pending promises. Commands are only arrays and flags here. */
class Connection {
  /**
   * @param {import('../types').Options} options
   * @param {(notice: import('../types').Notice) => void} onNotice
   * @param {(error: any) => void} onUnhandled receives errors of promises that nobody handles
   * @param {import('../metrics/client-metrics').ClientMetrics} metrics
   */
  constructor(options, onNotice, onUnhandled, metrics) {
    this.pending = new PendingTable();
    this.batch = new Batch((error) => this.abort(error));
    this.onNotice = onNotice;
    this.onUnhandled = onUnhandled;
    /** No new commands are accepted, and it closes when all are answered. */
    this.isFinishing = false;
    this.metrics = metrics;
    /** What the native half has reported and `onNotice` was not told yet. @type {import('../types').Notice[]} */
    this.notices = [];
    /** Each command is measured or traced. */
    this.isObserved = false;
    /** The client asks for itself. */
    this.isSendingInternal = false;
    /** What the native half calls every new connection. */
    this.name = options.connectionName;
    this.showFriendlyErrorStack = Boolean(options.showFriendlyErrorStack);
    this.reader = createReader(options, tape, (number) => this.native.fieldsOfShape(number));
    /** @type {import('../types').Native} */
    this.native = createNative(options, this.batch, tape);
    this.batch.native = this.native;
    /** Messages that answer no request, until the batch has been read. */
    this.pushes = new PushQueue(() => this.resume());
    /** Lets the process exit. @type {(() => void) | undefined} */
    this.allowExit = undefined;
    /** Settles when `markEnded` was called. @type {Promise<void>} */
    this.ended = new Promise((resolve) => {
      this.end = resolve;
    });
  }

  /** Starts to connect. */
  open() {
    this.allowExit ??= sweepRegularly(this);
    this.refreshObservers();
    this.listen();
    this.native.connect();
  }

  /** Begins or ends to measure and trace commands, as needed. */
  refreshObservers() {
    this.isObserved = isObserved(this.metrics);
  }

  /**
   * Not in the constructor: the native half keeps this function alive, and with it a client that nobody uses.
   */
  listen() {
    this.native.listen((texts) => this.drain(texts));
  }

  /**
   * Closes when everything that was sent is answered, like a half-closed socket. Waits only for a limited
   * time.
   */
  finish() {
    this.batch.flush();
    if (this.pending.size === 0 || this.allowExit === undefined) return this.close();
    this.isFinishing = true;
    this.keepAliveUntilTimeout(() => this.close());
  }

  /**
   * Rejects pending promises and closes. The process stays alive until the native half has done so, for a
   * limited time.
   */
  close() {
    this.isFinishing = false;
    if (this.batch === CLOSED_BATCH) return;
    this.batch.flush();
    this.listen();
    this.native.close();
    this.keepAliveUntilTimeout(() => this.release());
  }

  /**
   * Sends the batch and blocks until the replies have arrived. Other versions of the package call this method, too
   * (see exit.js).
   * @param {number} deadline a time of `performance.now()`
   */
  settleBeforeExit(deadline) {
    const { batch, native, pending } = this;
    const settle = () => {
      batch.flush();
      if (pending.size > 0) native.settleBeforeExit(Math.max(0, Math.round(deadline - performance.now())));
    };
    settle();
    // Later `exit` listeners may send more commands, and no tick follows them.
    batch.flushAtExit = settle;
    // A tick does follow if a test has only emitted the event.
    nextTick(() => {
      batch.flushAtExit = undefined;
    });
  }

  /** The commands of this turn are not sent, and rejected at the end. */
  rejectUnsentBatch() {
    for (const pending of this.batch.end().flatMap((id) => this.pending.take(id) ?? []))
      this.fail(pending, commandError(FAILURES.CLOSED, closedError().message, pending.name));
  }

  /** Keeps the process alive for a limited time. @param {() => void} then */
  keepAliveUntilTimeout(then) {
    this.release();
    const timer = setTimeout(then, CLOSE_TIMEOUT_MS);
    this.allowExit = () => clearTimeout(timer);
  }

  /** Lets the process exit. */
  release() {
    this.allowExit?.();
    this.allowExit = undefined;
  }

  /**
   * @param {string} name
   * @param {import('./encode').Argument[]} args with the name first
   * @param {number} flags
   * @param {number} timeout
   * @param {number} [replies] if there are several, the last one tells the result
   * @param {(reply: any) => any} [read] makes the result, or throws why there is none; called before anybody who awaits it
   *   goes on
   * @returns {Promise<any>}
   */
  request(name, args, flags, timeout, replies = 1, read = undefined) {
    const promise = new Promise(capture);
    const pending = newPending(this, name, args[0], 1, flags, this.isObserved ? [args] : undefined);
    if (read !== undefined) {
      const { resolve } = pending;
      pending.resolve = (reply) => {
        try {
          resolve(read(reply));
        } catch (error) {
          rejectOrReport(pending.reject, error, this.onUnhandled);
        }
      };
    }
    const id = this.pending.add(pending);
    try {
      this.batch.addOne(id, args, flags, timeout, replies);
    } catch (error) {
      this.reject(this.pending.take(id), error);
    }
    return promise;
  }

  /** As `request`, for what the client asks for itself. @type {Connection['request']} */
  requestInternal(...args) {
    this.isSendingInternal = true;
    try {
      return this.request(...args);
    } finally {
      this.isSendingInternal = false;
    }
  }

  /**
   * Sends commands in one piece; resolves to all replies, errors included.
   * @param {string} name
   * @param {import('./encode').Argument[][]} commands
   * @param {number} flags
   * @param {number} timeout
   * @returns {Promise<any[]>}
   */
  requestGroup(name, commands, flags, timeout) {
    const promise = new Promise(capture);
    const { length } = commands;
    const spelling = length === 1 ? commands[0][0] : name;
    const pending = newPending(this, name, spelling, length, flags, this.isObserved ? commands : undefined);
    this.submit(pending, commands, flags, timeout);
    return promise;
  }

  /** @type {(pending: Pending, commands: import('./encode').Argument[][], flags: number, timeout: number) => void} */
  submit(pending, commands, flags, timeout) {
    const id = this.pending.add(pending);
    try {
      this.batch.add(id, commands, flags, timeout);
    } catch (error) {
      this.reject(this.pending.take(id), error);
    }
  }

  /** Whether it has unanswered requests. */
  get hasPendingRequests() {
    return this.pending.size > 0;
  }

  /** Resolves when all earlier requests are answered. @param {number} timeout */
  waitForPending(timeout, flags = 0) {
    return this.requestInternal('ping', ['ping'], IDEMPOTENT | flags, timeout).catch((error) => {
      // Replies come in order, and an error is a reply, too.
      if (!(error instanceof ReplyError)) throw error;
    });
  }

  /**
   * Settles all replies that are ready. Called by the native half, once for each batch.
   * @param {import('../types').Texts} [texts] the result of the native `drain`, if it was called already
   */
  drain(texts) {
    // Earlier messages are delivered first; then `resume` calls this again. Batches with messages never
    // arrive with `texts`.
    if (texts === undefined && this.pushes.isBusy) return;
    const { reader } = this;
    try {
      reader.load(texts === undefined ? this.native.drain() : texts);
      if (reader.notices > 0) this.notices.push(...this.native.takeNotices());
    } catch (error) {
      this.abort(/** @type {Error} */ (error));
    }
    if (reader.hasMore) this.batch.onReplies(this.pending.size);
    // The application is told of a new connection before it gets the replies of that.
    const isNewConnection = reader.notices > 0 && this.notices.some(({ kind }) => kind === 'ready');
    if (isNewConnection) this.pushes.pause();
    try {
      while (reader.hasMore) this.readReply(reader.nextId());
    } catch (error) {
      this.rejectAllAsInternal(/** @type {Error} */ (error));
    }
    reader.release();
    // Only now: a listener may call any method here, and the reader is not re-entrant.
    if (isNewConnection || this.pushes.deliver()) this.handleNotices();
    if (this.isFinishing && this.pending.size === 0) this.close();
  }

  /** All messages were delivered; more may have arrived meanwhile. */
  resume() {
    this.handleNotices();
    this.drain();
  }

  handleNotices() {
    if (this.notices.length === 0) return;
    for (const notice of this.notices.splice(0)) {
      if (notice.kind === 'ended') this.markEnded();
      // Nobody is left who could answer.
      if (this.isFinishing && notice.kind === 'disconnected') this.close();
      this.onNotice(notice);
    }
  }

  /** The native half has ended and settled all its requests. Rejects commands that were called since then. */
  markEnded() {
    this.batch.end();
    this.batch = CLOSED_BATCH;
    this.release();
    this.end();
    for (const id of this.pending.ids()) this.reject(this.pending.retire(id), closedError());
  }

  /**
   * The native half has failed, and accepts nothing any more.
   * @param {Error} cause
   */
  abort(cause) {
    this.close();
    this.rejectAllAsInternal(cause);
  }

  /**
   * A reply cannot be decoded, so the beginning of the next one is unknown: rejects all pending promises.
   * @param {Error} cause
   */
  rejectAllAsInternal(cause) {
    const error = new RedisError(`internal error, please report it: ${cause.message}`, 'ERR_REDIS_INTERNAL');
    for (const id of this.pending.ids()) this.reject(this.pending.retire(id), error);
    this.reader.at = this.reader.end;
  }

  /** @param {number} id */
  readReply(id) {
    const { reader } = this;
    const pending = this.pending.get(id);
    const value = reader.value();
    if (pending === undefined) {
      if (id === PUSH_MESSAGE_ID) this.pushes.push(value);
      return;
    }
    const isGroup = pending.replies > 1 && !(value instanceof NativeFailure);
    const values = isGroup ? this.readGroup(value, pending) : undefined;
    // Only now: if the reply cannot be decoded, `rejectAllAsInternal` must still find its promise.
    this.pending.take(id);
    if (this.pushes.isBusy) this.pushes.push(() => this.settle(pending, values ?? value));
    else this.settle(pending, values ?? value);
  }

  /**
   * @param {Pending} pending
   * @param {unknown} value
   */
  settle(pending, value) {
    if (value instanceof NativeFailure)
      this.fail(pending, commandError(value.code, value.cause, pending.name));
    else if (value instanceof ReplyError) this.fail(pending, withCommandName(value, pending.name));
    else {
      pending.onSettled?.(undefined, value);
      pending.resolve(value);
    }
  }

  /** @param {Pending} pending @param {Error & {code?: string}} error @param {Promise<void>} [ended] the end of its client */
  fail(pending, error, ended = this.ended) {
    if (!pending.isInternal) this.metrics.failed(error);
    applyCallerStack(pending, error);
    // As in ioredis, not before the end: who has awaited a command that fails can connect again.
    if (error.code === 'ERR_REDIS_CLOSED') ended.then(() => this.reject(pending, error));
    else this.reject(pending, error);
  }

  /**
   * @param {Pending | undefined} pending
   * @param {unknown} error
   */
  reject(pending, error) {
    if (pending === undefined) return;
    pending.onSettled?.(error);
    rejectOrReport(pending.reject, error, this.onUnhandled);
  }

  /**
   * @param {unknown} first
   * @param {Pending} pending
   */
  readGroup(first, { replies }) {
    const values = [first];
    for (let i = 1; i < replies; i++) values.push(this.reader.value());
    for (const value of values) if (value instanceof ReplyError) this.metrics.failed(value);
    return values;
  }
}

exports.Connection = Connection;
