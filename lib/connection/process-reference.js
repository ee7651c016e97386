'use strict';

const { clearTimeout, setTimeout } = require('../clock');
const { CLOSE_TIMEOUT_MS } = require('./durations');
const { sweepRegularly, updateReference } = require('./sweeper');

/** Decides whether a connection keeps the process alive. Node.js does not know the addon's sockets, so timers do that. */
class ProcessReference {
  #connection;
  /**
   * Stops keeping the process alive.
   * @type {(() => void) | undefined}
   */
  #allowExit;
  /** The number of callers that wait for something other than a reply. */
  #waitingCallers = 0;
  /** If false, the connection keeps the process alive only while a caller waits for it. */
  isReferenced = true;

  /** @param {import('./connection').Connection} connection */
  constructor(connection) {
    this.#connection = connection;
  }

  get keepsProcessAlive() {
    return this.isReferenced || this.#waitingCallers > 0 || this.#connection.hasAwaitedRequests;
  }

  /** The connection was never opened, or is idle in a pool, or has ended. */
  get isReleased() {
    return this.#allowExit === undefined;
  }

  /** Adds the connection to the sweeper, whose timer keeps the process alive while `keepsProcessAlive` is true. */
  acquire() {
    this.#allowExit ??= sweepRegularly(this.#connection);
  }

  /** @param {boolean} isReferenced */
  setReferenced(isReferenced) {
    this.isReferenced = isReferenced;
    updateReference(this.#connection);
  }

  /** Must be called when requests were added or have settled. */
  onRequestsChanged() {
    if (!this.isReferenced) updateReference(this.#connection);
  }

  /**
   * Keeps the process alive until the promise has settled, even after `unref()`.
   * @param {Promise<unknown>} promise
   */
  keepAliveUntil(promise) {
    const count = (/** @type {number} */ change) => {
      this.#waitingCallers += change;
      updateReference(this.#connection);
    };
    const done = () => count(-1);
    count(1);
    promise.then(done, done);
  }

  /**
   * Keeps the process alive for CLOSE_TIMEOUT_MS, and then calls `then`.
   * @param {() => void} then
   */
  keepAliveUntilTimeout(then) {
    this.release();
    const timer = setTimeout(then, CLOSE_TIMEOUT_MS);
    this.#allowExit = () => clearTimeout(timer);
  }

  /** Lets the process exit. */
  release() {
    this.#allowExit?.();
    this.#allowExit = undefined;
  }
}

exports.ProcessReference = ProcessReference;
