'use strict';

const path = require('node:path');
const { BLOCKING } = require('../commands/delivery');
const { observe } = require('../metrics/trace');
const { ROOT } = require('../root');

/** Of the package, in a checkout and when published. */
const LIB_FOLDER = path.join(ROOT, 'lib') + path.sep;

/**
 * @typedef {object} Pending the promise of a request
 * @property {(value: any) => void} resolve
 * @property {(error: any) => void} reject
 * @property {string} name for errors, in the application's spelling
 * @property {number} replies
 * @property {Error | undefined} origin its stack shows the application's call, with `showFriendlyErrorStack`
 * @property {boolean} isInternal what the client asks for itself: neither counted nor measured nor traced
 * @property {import('../metrics/trace').OnSettled | undefined} onSettled called before the promise is settled
 * @property {unknown} [request] on a second connection: what is needed to send it elsewhere
 */

const ignore = () => undefined;

/** Finds the promise of a reply by its id. Ids are small and reused, because arrays are fast with those. */
class PendingTable {
  constructor() {
    /** @type {Array<Pending | undefined>} */
    this.slots = [];
    /** @type {number[]} */
    this.free = [];
    this.size = 0;
  }

  /** @param {Pending} pending @returns {number} its id */
  add(pending) {
    this.size++;
    const id = this.free.pop();
    if (id === undefined) return this.slots.push(pending) - 1;
    this.slots[id] = pending;
    return id;
  }

  /** @param {number} id @returns {Pending | undefined} without removing it */
  get(id) {
    return this.slots[id];
  }

  /**
   * @param {number} id
   * @returns {Pending | undefined} undefined if it was settled before
   */
  take(id) {
    const pending = this.slots[id];
    if (pending === undefined) return undefined;
    this.slots[id] = undefined;
    this.size--;
    this.free.push(id);
    return pending;
  }

  /**
   * For promises that are settled without a reply. The native half may still settle this id, so it stays in
   * use: the reply must not settle another command.
   * @param {number} id
   * @returns {Pending | undefined}
   */
  retire(id) {
    const pending = this.slots[id];
    if (pending === undefined) return undefined;
    this.slots[id] = { ...pending, resolve: ignore, reject: ignore, onSettled: undefined };
    return pending;
  }

  /** @returns {number[]} all ids in use */
  ids() {
    return this.slots.flatMap((pending, id) => (pending ? [id] : []));
  }
}

/** The functions of the last promise. Cheaper than a closure for each promise. */
const captured = { resolve: (/** @type {any} */ _) => {}, reject: (/** @type {any} */ _) => {} };

/**
 * @param {(value: any) => void} resolve
 * @param {(error: any) => void} reject
 */
function capture(resolve, reject) {
  captured.resolve = resolve;
  captured.reject = reject;
}

/**
 * What is known about the promise that `capture` has seen last.
 * @param {import('./connection').Connection} connection
 * @param {string} name
 * @param {any} spelling
 * @param {number} replies
 * @param {number} flags
 * @param {import('./encode').Argument[][]} [observed] the commands, if they are measured or traced
 * @returns {Pending}
 */
function newPending(connection, name, spelling, replies, flags, observed) {
  const { isSendingInternal, metrics, showFriendlyErrorStack } = connection;
  return {
    resolve: captured.resolve,
    reject: captured.reject,
    name: spelling,
    replies,
    origin: showFriendlyErrorStack ? new Error() : undefined,
    isInternal: isSendingInternal,
    // Last: subscribers may send commands, and `captured` is theirs then.
    onSettled:
      observed && !isSendingInternal ? observe(metrics, name, observed, (flags & BLOCKING) !== 0) : undefined
  };
}

/**
 * @param {Pending} pending
 * @param {Error} error
 */
function applyCallerStack({ origin }, error) {
  if (origin) {
    const frames = String(origin.stack).split('\n').slice(1);
    // Without this package's own frames, so that the application's call comes first.
    const outside = frames.filter((frame) => !frame.includes(LIB_FOLDER));
    error.stack = [`${error.name}: ${error.message}`, ...outside].join('\n');
  }
  return error;
}

exports.PendingTable = PendingTable;
exports.capture = capture;
exports.newPending = newPending;
exports.applyCallerStack = applyCallerStack;
