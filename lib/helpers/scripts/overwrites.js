'use strict';

/**
 * The keys that a pending `addKey` or `deleteKey` replaces. A retry of such a write erases the counts behind it, so
 * those use another script.
 */
class Overwrites {
  /**
   * The last pending overwrite of each key, or the last pending count behind one.
   * @type {Map<string, unknown>}
   */
  #lastReplies = new Map();

  /** @param {unknown} key */
  has(key) {
    return this.#lastReplies.size > 0 && this.#lastReplies.has(String(key));
  }

  /**
   * @template T
   * @param {unknown} key
   * @param {Promise<T>} reply to a write of that key
   * @returns {Promise<T>} the same reply
   */
  track(key, reply) {
    const name = String(key);
    this.#lastReplies.set(name, reply);

    const forget = () => this.#lastReplies.get(name) === reply && this.#lastReplies.delete(name);
    // A stub in an app's test may return no promise.
    Promise.resolve(reply).then(forget, forget);
    return reply;
  }
}

exports.Overwrites = Overwrites;
