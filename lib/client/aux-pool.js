'use strict';

const { clearTimeout, setTimeout } = require('../clock');
const { STRICT } = require('../commands/delivery');
const { AUX_IDLE_TIMEOUT_MS } = require('../connection/durations');
const { ReplyError } = require('../errors');
const { AuxConnection } = require('./aux-connection');

/** Idle connections that are kept. A worker that calls a blocking command in a loop needs one. */
const MAX_IDLE_CONNECTIONS = 4;

/** The connections of a client beside its own one. Each is used for one thing at a time. */
class AuxPool {
  /** @param {import('./core').Core} core */
  constructor(core) {
    this.core = core;
    /** @type {Set<AuxConnection>} */
    this.all = new Set();
    /** @type {AuxConnection[]} */
    this.idle = [];
    /** Since one has last connected. */
    this.hasWarned = false;
  }

  /**
   * @param {number} database
   * @param {Promise<unknown>} [after] what its commands must not overtake
   * @returns {AuxConnection} used only by the caller, until `release` or `discard`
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
   * Runs a command on a connection of its own, behind everything that the client was called for before.
   * @template T
   * @param {(aux: AuxConnection) => Promise<T>} send
   * @param {{limit?: number, database?: number}} [options] `limit`: milliseconds that the application has set
   * @returns {Promise<T>}
   */
  async run(send, { limit, database = this.core.database } = {}) {
    const { connection, deadline, activeConnection } = this.core;
    const aux = this.acquire(database);
    try {
      const flags = limit === undefined ? 0 : STRICT;
      const earlier =
        activeConnection?.hasPendingRequests && activeConnection.waitForPending(limit ?? deadline, flags);
      aux.blockingReply = earlier ? earlier.then(() => send(aux)) : send(aux);
      const reply = await aux.blockingReply;
      this.release(aux);
      return reply;
    } catch (/** @type {any} */ error) {
      // Without a reply, the command may still block on the server, and would take an element that nobody gets.
      if (aux.state === 'failed' && error.code === 'ERR_REDIS_DEADLINE') connection.native.reconnect();
      if (error instanceof ReplyError) this.release(aux);
      else this.discard(aux);
      throw error;
    }
  }

  /** @param {AuxConnection} aux has no unanswered commands */
  release(aux) {
    aux.blockingReply = undefined;
    const isUsable = ['new', 'open'].includes(aux.state) && aux.failures === 0 && !this.core.isClosing;
    const hasCurrentDatabase = !aux.hasSelected && aux.database === this.core.database;
    if (!isUsable || !hasCurrentDatabase || this.idle.length >= MAX_IDLE_CONNECTIONS)
      return this.discard(aux);
    // An idle one does not keep the process alive.
    aux.release();
    aux.timer = setTimeout(() => this.discard(aux), AUX_IDLE_TIMEOUT_MS).unref();
    this.idle.push(aux);
  }

  /** @param {AuxConnection} aux is closed, whatever it is doing */
  discard(aux) {
    clearTimeout(aux.timer);
    this.idle = this.idle.filter((one) => one !== aux);
    this.all.delete(aux);
    aux.close();
  }

  /** Idle connections have the previous database or login. */
  discardIdle() {
    for (const aux of this.idle) this.discard(aux);
  }

  /** The own connection is down, too: requests wait in the native half, with its deadlines and limits. */
  queueInAddon() {
    for (const aux of this.all) if (aux.state === 'new') aux.submitHeld('open');
  }

  /** An auxiliary connection has connected, so the next failure is reported again. */
  connected() {
    this.hasWarned = false;
  }

  /** @param {string} cause why one cannot connect */
  warn(cause) {
    if (this.hasWarned) return;
    this.hasWarned = true;
    const message = `commands wait behind a blocking one, because a second connection failed: ${cause}`;
    this.core.warn('REDIS_NO_SECOND_CONNECTION', message);
  }

  /** @returns {Promise<unknown>[]} settle when all requests are answered */
  pendingReplies() {
    return [...this.all].flatMap(
      (aux) => aux.blockingReply ?? (aux.hasPendingRequests ? aux.waitForPending(this.core.deadline) : [])
    );
  }

  /** The client has ended: rejects unanswered commands. */
  close() {
    for (const aux of this.all) this.discard(aux);
  }

  /** The client is closing: lets commands finish that were sent, unless they block. */
  finish() {
    for (const aux of this.all) {
      if (aux.blockingReply) aux.close();
      else aux.finish();
    }
  }
}

exports.AuxPool = AuxPool;
