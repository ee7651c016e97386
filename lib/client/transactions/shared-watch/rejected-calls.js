'use strict';

// Keeps keys protected after the client has rejected `exec()` or `unwatch()`, because it is offline or its queue is full.
//
//   watch('k'), get('k')
//   multi().set('k', 1).exec()    The call is rejected, but it ends the watch all the same (`../watch-sink.js`).
//   multi().set('k', 1).exec()    The repetition has no watch, so only this file makes it return null.
//
// Other callers lose their watches in the same way, without seeing an error. So the next transaction with any key that
// was watched conflicts, however long the outage has lasted. After a rejected `unwatch()`, one transaction can
// also wait for 0.9 seconds.

/**
 * `waiting`: a caller that has not seen the rejection may have watched the key.
 * `rejected`: only the caller of the rejected transaction has watched it.
 * `unwatched`: the rejected transaction uses it, and followed a WATCH of other keys.
 * @typedef {'waiting' | 'rejected' | 'unwatched'} Kind
 * @typedef {[name: string, kind: Kind]} UnprotectedKey
 */

/** A full queue can reject new watches and their transactions without end. */
const MAX_KEYS = 1000;

/** The keys that were watched when the client rejected a transaction or UNWATCH without queueing it. */
class RejectedCalls {
  /** @type {Map<string, Kind>} */
  #keys = new Map();
  #until = Infinity;

  get isEmpty() {
    return this.#keys.size === 0;
  }

  /** @param {UnprotectedKey[]} keys */
  add(keys) {
    this.#until = Infinity;
    for (const [name, kind] of keys) if (this.#keys.size < MAX_KEYS) this.#keys.set(name, kind);
  }

  /** @param {string[]} names */
  hasAny(names) {
    return names.some((name) => this.#keys.has(name));
  }

  /**
   * @param {string[]} names the keys of a new WATCH
   * @returns {UnprotectedKey[]} those whose protection that WATCH replaces, which are now removed
   */
  takeRenewed(names) {
    const renewed = [...this.#keys].filter(
      ([name, kind]) => kind === 'unwatched' || (kind === 'rejected' && names.includes(name))
    );
    for (const [name] of renewed) this.#keys.delete(name);
    return renewed;
  }

  /** @returns {UnprotectedKey[]} */
  takeAll() {
    const all = [...this.#keys];
    this.#keys.clear();
    return all;
  }

  /** @param {number} time the keys are forgotten at this time, at the latest */
  keepUntil(time) {
    this.#until = Math.min(this.#until, time);
  }

  /** @param {number} now */
  expire(now) {
    if (this.#until < now) this.#keys.clear();
  }
}

exports.RejectedCalls = RejectedCalls;
