'use strict';

const { clearTimeout, setTimeout } = require('../clock');
const { USER_TIMEOUT } = require('../commands/delivery');
const { AUX_IDLE_TIMEOUT_MS } = require('../connection/durations');
const { ReplyError } = require('../errors');
const { AuxConnection } = require('./aux-connection');

/** The pool keeps this many idle connections. A worker that calls a blocking command in a loop needs one. */
const MAX_IDLE_CONNECTIONS = 4;

/** The auxiliary connections of a client. Each has one user at a time. */
class AuxPool {
  /** @param {import('./core').Core} core */
  constructor(core) {
    this.core = core;
    /** @type {Set<AuxConnection>} */
    this.all = new Set();
    /** @type {AuxConnection[]} */
    this.idle = [];
    /** A failure was reported, and no auxiliary connection has connected since. */
    this.hasWarned = false;
    /** An auxiliary connection may have taken writes, which WAIT on the main connection does not cover. */
    this.hasConnected = false;
  }

  /**
   * @param {number} database
   * @param {Promise<unknown>} [after] the connection opens only after this promise has resolved, so that its
   *   commands do not overtake earlier ones
   * @returns {AuxConnection} a connection that is reserved for the caller until `release` or `discard`
   */
  acquire(database, after) {
    const mayReuse = after === undefined && database === this.core.database;
    const idle = mayReuse ? this.idle.pop() : undefined;
    const aux = idle ?? new AuxConnection(this.core, database);
    clearTimeout(aux.timer);
    this.all.add(aux);
    if (after === undefined) aux.open();
    else {
      after.then(() => {
        if (aux.state !== 'closed') aux.open();
      });
    }
    return aux;
  }

  /**
   * Runs a command on a dedicated connection, after all earlier commands of the client have their replies.
   * @template T
   * @param {(aux: AuxConnection) => Promise<T>} send
   * @param {{timeLimit?: import('./blocking').TimeLimit, limit?: number, database?: number}} [options]
   *   `limit` is a timeout of the application for the earlier commands, in milliseconds
   * @returns {Promise<T>}
   */
  async run(send, { timeLimit, limit = timeLimit?.ms, database = this.core.database } = {}) {
    const { connection, deadline, activeConnection } = this.core;
    const aux = this.acquire(database);
    try {
      const flags = limit === undefined ? 0 : USER_TIMEOUT;
      const earlier =
        activeConnection?.hasPendingRequests && activeConnection.waitForPending(limit ?? deadline, flags);
      aux.setTimeLimit(timeLimit);
      aux.blockingReply = earlier ? earlier.then(() => send(aux)) : send(aux);
      const reply = await aux.blockingReply;
      this.release(aux);
      return reply;
    } catch (/** @type {any} */ error) {
      // Without a reply, the command may still be blocking on the server, where it would pop an element that
      // no caller receives.
      if (aux.state === 'failed' && error.code === 'ERR_REDIS_DEADLINE') connection.native.reconnect();
      if (error instanceof ReplyError) this.release(aux);
      else this.discard(aux);
      throw error;
    }
  }

  /** @param {AuxConnection} aux a connection without pending commands */
  release(aux) {
    aux.blockingReply = undefined;
    aux.setTimeLimit(undefined);
    const isUsable = ['new', 'open'].includes(aux.state) && aux.failures === 0 && !this.core.isClosing;
    const hasCurrentDatabase = !aux.hasSelected && aux.database === this.core.database;
    if (!isUsable || !aux.isReusable || !hasCurrentDatabase || this.idle.length >= MAX_IDLE_CONNECTIONS)
      return this.discard(aux);
    // An idle connection does not keep the process alive.
    aux.release();
    aux.timer = setTimeout(() => this.discard(aux), AUX_IDLE_TIMEOUT_MS).unref();
    this.idle.push(aux);
  }

  /** @param {AuxConnection} aux the connection to close, even if it has pending commands */
  discard(aux) {
    clearTimeout(aux.timer);
    this.idle = this.idle.filter((one) => one !== aux);
    if (this.all.delete(aux)) this.core.metrics.addClosed(aux.native.health());
    aux.close();
  }

  /** Keeps the present connections from being reused, because they have the previous database or credentials. */
  retireAll() {
    for (const aux of this.all) aux.isReusable = false;
    for (const aux of this.idle) this.discard(aux);
  }

  /**
   * Passes held requests to the addon when the main connection is down, too. The addon's deadlines and queue
   * limits then apply to them.
   */
  queueInAddon() {
    for (const aux of this.all) if (aux.state === 'new') aux.submitHeld('open');
  }

  /** An auxiliary connection has connected, so the next failure is reported again. */
  connected() {
    this.hasConnected = true;
    this.hasWarned = false;
  }

  /** @param {string} cause the reason why an auxiliary connection cannot connect */
  warn(cause) {
    if (this.hasWarned) return;
    this.hasWarned = true;
    const message = `commands must wait for a blocking command, because a second connection failed: ${cause}`;
    this.core.warn('REDIS_NO_SECOND_CONNECTION', message);
  }

  /** @returns {Promise<unknown>[]} promises that settle when the pending requests have their replies */
  pendingReplies() {
    return [...this.all].flatMap(
      (aux) => aux.blockingReply ?? (aux.hasPendingRequests ? aux.waitForPending(this.core.deadline) : [])
    );
  }

  /** Closes all connections and rejects their pending commands. */
  close() {
    for (const aux of this.all) this.discard(aux);
  }

  /** Closes each connection after its pending replies. Blocking commands are rejected at once. */
  finish() {
    for (const aux of this.all) {
      if (aux.blockingReply) aux.close();
      else aux.finish();
    }
  }
}

exports.AuxPool = AuxPool;
