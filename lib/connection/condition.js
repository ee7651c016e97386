'use strict';

/** Whether a transaction is sent with its commands or without them. It waits in the addon until that is known. */
class Condition {
  /** @type {boolean | undefined} */
  #isMet;
  /** @type {((isMet: boolean) => void) | undefined} */
  #listener;

  /** @param {boolean} isMet */
  decide(isMet) {
    this.#isMet = isMet;
    this.#listener?.(isMet);
  }

  get isMet() {
    return this.#isMet;
  }

  /**
   * Calls the listener synchronously with the decision. It replaces an earlier one, because the transaction
   * may move to another connection.
   * @param {(isMet: boolean) => void} listener
   */
  whenDecided(listener) {
    this.#listener = listener;
    if (this.#isMet !== undefined) listener(this.#isMet);
  }
}

exports.Condition = Condition;
