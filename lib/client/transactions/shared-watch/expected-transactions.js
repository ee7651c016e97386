'use strict';

/**
 * Watches that no `WatchedKey` counts, although their callers may still send a transaction. Each aborts one
 * transaction with its key that would otherwise have no watch at all.
 */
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
