'use strict';

const { performance } = require('../clock');
const { IDEMPOTENT, NO_DATA, TRANSACTION, WRITE } = require('../commands/delivery');

/** @typedef {import('./batch').Batch} Batch */
/** @typedef {{id: number, addTo: (batch: Batch) => void, isDecided: boolean}} Entry */

/** Clears the watches of the connection, and its reply tells whether a watched key has changed. */
const EMPTY_TRANSACTION = [['multi'], ['exec']];

/**
 * @param {number} flags of a transaction
 * @returns {number} the flags of an empty transaction that is held whenever that one is
 */
const flagsOfEmpty = (flags) => TRANSACTION | NO_DATA | (flags & (WRITE | IDEMPOTENT));

/**
 * @param {number} timeout
 * @returns {() => number} returns what is left of the timeout
 */
function countDown(timeout) {
  const end = performance.now() + timeout;
  return () => Math.min(timeout, Math.max(1, Math.ceil(end - performance.now())));
}

/**
 * Takes the place of a connection's batch while a transaction waits for its condition, so that later requests
 * stay behind that transaction.
 */
class Backlog {
  /** @param {import('./connection').Connection} connection */
  constructor(connection) {
    this.connection = connection;
    /** @type {Entry[]} */
    this.entries = [];
  }

  /** @type {Batch['add']} */
  add(id, commands, flags, timeout) {
    const left = countDown(timeout);
    this.entries.push({ id, addTo: (batch) => batch.add(id, commands, flags, left()), isDecided: true });
  }

  /** @type {Batch['addOne']} */
  addOne(id, command, flags, timeout, replies) {
    const left = countDown(timeout);
    this.entries.push({
      id,
      addTo: (batch) => batch.addOne(id, command, flags, left(), replies),
      isDecided: true
    });
  }

  /**
   * Adds a transaction. Unless `condition` resolves to true, an empty one is sent in its place.
   * @param {Promise<boolean>} condition
   * @param {Parameters<Batch['add']>} request
   */
  addConditional(condition, ...[id, commands, flags, timeout]) {
    const pending = /** @type {import('./pending').Pending} */ (this.connection.pending.get(id));
    const left = countDown(timeout);
    let isMet = false;
    const addTo = (/** @type {Batch} */ batch) => {
      if (isMet) return batch.add(id, commands, flags, left());
      pending.replies = EMPTY_TRANSACTION.length;
      batch.add(id, EMPTY_TRANSACTION, flagsOfEmpty(flags), left());
    };
    const entry = { id, addTo, isDecided: false };
    this.entries.push(entry);
    condition.then((result) => {
      isMet = result;
      entry.isDecided = true;
      const undecided = this.entries.findIndex(({ isDecided }) => !isDecided);
      this.release(undecided < 0 ? Infinity : undecided);
    });
  }

  /** @param {number} count the number of requests that go to the batch */
  release(count) {
    const { connection } = this;
    const released = this.entries.splice(0, count);
    if (this.entries.length === 0 && connection.backlog === this) connection.backlog = undefined;
    for (const { id, addTo } of released) {
      try {
        addTo(connection.batch);
      } catch (error) {
        connection.reject(connection.pending.take(id), error);
      }
    }
  }
}

exports.Backlog = Backlog;
exports.EMPTY_TRANSACTION = EMPTY_TRANSACTION;
exports.flagsOfEmpty = flagsOfEmpty;
