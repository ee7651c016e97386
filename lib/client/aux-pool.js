'use strict';

const { clearTimeout, setTimeout } = require('../clock');
const { STRICT } = require('../commands/delivery');
const { IDLE_LIMIT } = require('../connection/durations');
const { ReplyError } = require('../errors');
const { Lane } = require('./aux-connection');

/** Idle connections that are kept. A worker that calls a blocking command in a loop needs one. */
const MOST_IDLE = 4;

/** The connections of a client beside its own one. Each is used for one thing at a time. */
class LanePool {
  /** @param {import('./core').Core} core */
  constructor(core) {
    this.core = core;
    /** @type {Set<Lane>} */
    this.all = new Set();
    /** @type {Lane[]} */
    this.idle = [];
    /** Since one has last connected. */
    this.hasWarned = false;
  }

  /**
   * @param {number} database
   * @param {Promise<unknown>} [after] what its commands must not overtake
   * @returns {Lane} used only by the caller, until `release` or `discard`
   */
  acquire(database, after) {
    const mayReuse = after === undefined && database === this.core.database;
    const lane = (mayReuse && this.idle.pop()) || new Lane(this.core, database);
    clearTimeout(lane.timer);
    this.all.add(lane);
    if (after === undefined) lane.open();
    else after.then(() => lane.state === 'closed' || lane.open());
    return lane;
  }

  /**
   * Runs a command on a connection of its own, behind everything that the client was called for before.
   * @template T
   * @param {(lane: Lane) => Promise<T>} send
   * @param {{limit?: number, database?: number}} [options] `limit`: milliseconds that the application has set
   * @returns {Promise<T>}
   */
  async run(send, { limit, database = this.core.database } = {}) {
    const { connection, deadline, ordinary } = this.core;
    const lane = this.acquire(database);
    try {
      const flags = limit === undefined ? 0 : STRICT;
      const earlier = ordinary?.isAnswering && ordinary.answered(limit ?? deadline, flags);
      lane.blocking = earlier ? earlier.then(() => send(lane)) : send(lane);
      const reply = await lane.blocking;
      this.release(lane);
      return reply;
    } catch (/** @type {any} */ error) {
      // Without a reply, the command may still block on the server, and would take an element that nobody gets.
      if (lane.state === 'failed' && error.code === 'ERR_REDIS_DEADLINE') connection.native.reconnect();
      if (error instanceof ReplyError) this.release(lane);
      else this.discard(lane);
      throw error;
    }
  }

  /** @param {Lane} lane has no unanswered commands */
  release(lane) {
    lane.blocking = undefined;
    const isUsable = ['new', 'open'].includes(lane.state) && lane.failures === 0 && !this.core.closing;
    const isHere = !lane.hasSelected && lane.database === this.core.database;
    if (!isUsable || !isHere || this.idle.length >= MOST_IDLE) return this.discard(lane);
    // An idle one does not keep the process alive.
    lane.release();
    lane.timer = setTimeout(() => this.discard(lane), IDLE_LIMIT).unref();
    this.idle.push(lane);
  }

  /** @param {Lane} lane is closed, whatever it is doing */
  discard(lane) {
    clearTimeout(lane.timer);
    this.idle = this.idle.filter((one) => one !== lane);
    this.all.delete(lane);
    lane.close();
  }

  /** Idle connections have the previous database or login. */
  discardIdle() {
    for (const lane of this.idle) this.discard(lane);
  }

  /** The own connection is down, too: requests wait in the native half, with its deadlines and limits. */
  awaitServer() {
    for (const lane of this.all) if (lane.state === 'new') lane.become('open');
  }

  /** @param {string} cause why one cannot connect */
  warn(cause) {
    if (this.hasWarned) return;
    this.hasWarned = true;
    const message = `commands wait behind a blocking one, because a second connection failed: ${cause}`;
    this.core.warn('REDIS_NO_SECOND_CONNECTION', message);
  }

  /** @returns {Promise<unknown>[]} settle when all requests are answered */
  unanswered() {
    return [...this.all].flatMap(
      (lane) => lane.blocking ?? (lane.isAnswering ? lane.answered(this.core.deadline) : [])
    );
  }

  /** The client has ended: rejects unanswered commands. */
  close() {
    for (const lane of this.all) this.discard(lane);
  }

  /** The client is closing: lets commands finish that were sent, unless they block. */
  finish() {
    for (const lane of this.all) lane.blocking ? lane.close() : lane.finish();
  }
}

exports.LanePool = LanePool;
