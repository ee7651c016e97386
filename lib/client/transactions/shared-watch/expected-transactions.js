'use strict';

// Makes a transaction conflict whose caller has watched a key, although no `WatchedKey` counts that watch.
//
//   caller   call
//   A, B     watch('k')
//   C        watch('x'), multi().set('x', 1).exec()    `k` has changed, so C gets null, and `k` is invalidated.
//   A, C     unwatch()                                 Two calls for two watches: it seems that A and B have given up.
//   B        multi().set('k', 1).exec()                `k` is forgotten, so only this file makes B get null.
//
// A transaction is also expected while its WATCH is held (`watched-key.js`), and if a watch expires while its caller
// may be delayed (`delayed-callers.js`).

/** Each entry aborts one transaction with its key that would otherwise have no watch at all. */
class ExpectedTransactions {
  /** @type {Map<string, {count: number, until: number}>} */
  #byKey = new Map();

  get isEmpty() {
    return this.#byKey.size === 0;
  }

  /**
   * @param {string} name the bytes of the key
   * @param {number} count
   * @param {number} until no transaction is expected after this time
   */
  add(name, count, until) {
    const earlier = this.#byKey.get(name) ?? { count: 0, until };
    this.#byKey.set(name, { count: earlier.count + count, until: Math.max(earlier.until, until) });
  }

  /**
   * @param {string} name
   * @returns {boolean} whether the key had such a watch, which is now removed
   */
  take(name) {
    const watches = this.#byKey.get(name);
    if (watches !== undefined && --watches.count === 0) this.#byKey.delete(name);
    return watches !== undefined;
  }

  /** @param {number} now */
  expire(now) {
    for (const [name, { until }] of this.#byKey) if (until < now) this.#byKey.delete(name);
  }
}

exports.ExpectedTransactions = ExpectedTransactions;
