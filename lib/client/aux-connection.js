'use strict';

const { clearTimeout, performance, setTimeout } = require('../clock');
const { BLOCKING, FOR_EVER, IDEMPOTENT, SELECT, STRICT, TAKING } = require('../commands/delivery');
const { Connection } = require('../connection/connection');
const { MAX_TIMER_MS } = require('../connection/durations');
const { FAILURES } = require('../connection/native/shared');
const { commandError } = require('../connection/replies/failures');
const { handleNativeRequest } = require('./native-callbacks');
const { WAITS } = require('../options');

/**
 * A request with all that is needed to send it later, or elsewhere.
 * @typedef {{pending: import('../connection/pending').Pending, commands: import('../connection/encode').Argument[][],
 *   flags: number, timeout: number, since: number, database: number, timer?: NodeJS.Timeout}} Request
 */

/** Errors of requests that have waited for a connection in vain. */
const CONNECT_FAILURES = new Set(['ERR_REDIS_AUTH', 'ERR_REDIS_MAX_RETRIES']);

/**
 * A connection beside the client's own one. It finds its node and follows a failover by itself. It is a convenience:
 * if it cannot connect while the own connection works, that one gets its requests.
 */
class AuxConnection extends Connection {
  /** @param {import('./core').Core} core @param {number} database */
  constructor(core, database) {
    // Inherited, because secret options are not enumerable. The sink has applied `enableOfflineQueue`.
    const options = Object.assign(Object.create(core.options), { enableOfflineQueue: true, db: database });
    // Only the own connection has the client's own name: Bull and BullMQ count workers by it in CLIENT LIST.
    if (options.connectionName) options.connectionName = `lane:${options.connectionName}`;
    super(options, (notice) => this.onAuxNotice(notice), core.onUnhandled, core.metrics);
    this.core = core;
    this.database = database;
    /** It was given a SELECT, and has had the client's database since. */
    this.hasSelected = false;
    /**
     * Where requests go. `new`: they are kept until it has connected; `open`, `closed`: to the native half; `failing`:
     * they are kept until the native half has returned earlier ones; `failed`: to the own connection.
     * @type {'new' | 'open' | 'closed' | 'failing' | 'failed'}
     */
    this.state = 'new';
    /** @type {Set<Request>} */
    this.held = new Set();
    /** @type {Request[]} */
    this.returned = [];
    this.now = 0;
    /** Failed attempts in a row while the own connection worked. */
    this.failures = 0;
    /** The node it was last connected to. */
    this.node = '';
    /** The blocking command that has it for itself. @type {Promise<any> | undefined} */
    this.blockingReply = undefined;
    /** Closes it when it has been idle for long. @type {NodeJS.Timeout | undefined} */
    this.timer = undefined;
  }

  /** @override */
  get hasPendingRequests() {
    if (this.state === 'failed') return this.core.connection.hasPendingRequests;
    return this.pending.size + this.held.size + this.returned.length > 0;
  }

  /** @override @type {Connection['request']} */
  request(name, args, flags, timeout) {
    return this.requestGroup(name, [args], flags, timeout);
  }

  /** @override @type {Connection['submit']} */
  submit(pending, commands, flags, timeout) {
    const { core, state } = this;
    const { database } = this.hasSelected ? core : this;
    if (flags & SELECT) this.hasSelected = true;
    // Once for each batch, because reading the clock takes time, too.
    if (this.batch.size === 0) this.now = performance.now();
    /** @type {Request} */
    const request = { pending, commands, flags, timeout, database, since: this.now };
    pending.request = request;
    if (state === 'open' || state === 'closed') return super.submit(pending, commands, flags, timeout);
    this.held.add(request);
    if (state === 'failed') return this.moveRequestsToMain();
    const limit = flags & STRICT ? timeout : Math.max(timeout, core.options.answerDeadline ?? WAITS.answer);
    request.timer = setTimeout(() => this.expire(request), Math.min(limit, MAX_TIMER_MS)).unref();
  }

  /** @param {Request} request was kept until its deadline */
  expire(request) {
    if (this.blockingReply && this.core.isConnected) return this.fallBackToMain();
    this.held.delete(request);
    const cause = 'the client waits in a blocking command, and has no second connection';
    this.fail(request.pending, commandError(FAILURES.DEADLINE, cause, request.pending.name));
  }

  /** @returns {Request[]} those that are with no native half, in order, with the time that remains */
  takeRequests() {
    const requests = [...this.returned.splice(0), ...this.held];
    const now = performance.now();
    this.held.clear();
    for (const request of requests) {
      clearTimeout(request.timer);
      // The server counts the time of a blocking command from its arrival.
      if (request.flags & BLOCKING && this.core.isConnected) continue;
      request.timeout = Math.max(1, Math.ceil(request.timeout - (now - request.since)));
      request.since = now;
    }
    return requests;
  }

  /** From now on the native half gets the requests. @param {'open' | 'closed'} state */
  submitHeld(state) {
    this.state = state;
    for (const one of this.takeRequests()) super.submit(one.pending, one.commands, one.flags, one.timeout);
  }

  /** Passes the kept requests to the own connection, each in the database that it was called for. */
  moveRequestsToMain() {
    const { connection, database: current } = this.core;
    let selected = current;
    const select = (/** @type {number} */ database) => {
      if (database === selected) return;
      selected = database;
      connection
        .requestInternal('select', ['select', `${database}`], IDEMPOTENT | SELECT, FOR_EVER)
        .catch(() => undefined);
    };
    for (const one of this.takeRequests()) {
      select(one.database);
      connection.submit(one.pending, one.commands, one.flags, one.timeout);
    }
    select(current);
  }

  /** Ends the native half, unless that has connected meanwhile or must repeat writes at the next master. */
  fallBackToMain() {
    const isStuck = this.state === 'open' && !this.native.health().node && !this.native.remembersWrites();
    if (this.state !== 'new' && !isStuck) return;
    this.state = 'failing';
    if (!this.blockingReply && this.node !== '') this.core.watches.lose();
    super.close();
  }

  /** @override @param {any} pending @param {any} error */
  fail(pending, error) {
    const { request } = pending;
    const isConnectFailure = CONNECT_FAILURES.has(error.code);
    if (isConnectFailure && this.core.connection.native.health().node) this.fallBackToMain();
    const isReturned = this.state === 'failing' && (isConnectFailure || error.code === 'ERR_REDIS_CLOSED');
    const canResend = () => error.executed === 'no' || (request.flags & (IDEMPOTENT | TAKING)) !== 0;
    if (isReturned && canResend()) this.returned.push(request);
    else super.fail(pending, error, this.core.isClosing ? this.core.connection.ended : this.ended);
  }

  /** @override */
  close() {
    if (this.state === 'closed' || this.state === 'failed') return;
    this.submitHeld('closed');
    super.close();
  }

  /** @param {import('../types').Notice} notice */
  onAuxNotice(notice) {
    const { core, state } = this;
    const { kind } = notice;
    if (kind === 'login' || kind === 'translate') handleNativeRequest(core, notice, this);
    else if (kind === 'ready') {
      this.node = notice.message;
      this.failures = 0;
      core.auxPool.connected();
      if (state === 'new') this.submitHeld('open');
    } else if (kind === 'ended' && state === 'failing') {
      this.state = 'failed';
      this.node = core.node;
      this.moveRequestsToMain();
    } else if (kind === 'error') this.attemptFailed(notice);
    // The own connection reports all other warnings.
    else if (kind === 'warning' && notice.code === 'REDIS_READING_PAUSED')
      core.warn(notice.code, notice.message);
    if ((kind === 'error' || kind === 'disconnected') && core.auxPool.idle.includes(this))
      core.auxPool.discard(this);
  }

  /** @param {{code: string, message: string}} error */
  attemptFailed({ code, message }) {
    const { core, state } = this;
    this.failures = core.isConnected ? this.failures + 1 : 0;
    // When a server stops or starts, one connection notices it before the other.
    const toleratedFailures = state === 'new' || code === 'ETIMEDOUT' ? 0 : 1;
    if (state === 'closed' || this.failures <= toleratedFailures) return;
    core.auxPool.warn(message);
    // Ordinary commands that are kept take whichever connection is first to be free.
    if (state !== 'new' || this.blockingReply) this.fallBackToMain();
  }
}

exports.AuxConnection = AuxConnection;
