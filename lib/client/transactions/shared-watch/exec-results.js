'use strict';

// Lets a transaction depend on the results of the EXEC commands since its WATCH.
//
//   caller   call
//   A, B     watch('a'), watch('b')
//   A        multi().set('a', 1).exec()    The server checks both keys, and then forgets their changes.
//   B        multi().set('b', 1).exec()    B's commands are sent only if A's EXEC turns out to have succeeded.

const { Condition } = require('../../../connection/condition');

/**
 * The results of the EXEC commands that have ended the server's watches, numbered from 1, and the transactions
 * that wait for them.
 */
class ExecResults {
  #count = 0;
  /** The results up to this number are known. */
  #known = 0;
  /** The number of the last known EXEC that has not shown the watched keys to be unchanged. */
  #lastFailed = 0;
  /**
   * Resolves when all results are known.
   * @type {Promise<unknown> | undefined}
   */
  #pending;
  /**
   * Each of these transactions needs the results after `since`, up to `last`.
   * @type {{since: number, last: number, condition: Condition}[]}
   */
  #waiting = [];

  /** Whether a transaction waits for results. */
  get isAwaited() {
    return this.#waiting.length > 0;
  }

  /** Whether the result of an EXEC is still unknown. */
  get isPending() {
    return this.#pending !== undefined;
  }

  /** Resolves when the results of all EXEC commands so far are known. */
  async allKnown() {
    await this.#pending;
  }

  /** The number of EXEC commands so far. */
  get count() {
    return this.#count;
  }

  /**
   * @param {Promise<boolean>} isUnchanged
   * @param {(isUnchanged: boolean) => void} onKnown called in order, after the transactions that this result
   *   decides were released
   */
  add(isUnchanged, onKnown) {
    const number = ++this.#count;
    this.#pending = Promise.all([isUnchanged, this.#pending]).then(([result]) => {
      this.#known = number;
      if (!result) this.#lastFailed = number;
      if (number === this.#count) this.#pending = undefined;
      this.#decideWaiting();
      onKnown(result);
    });
  }

  /**
   * @param {number} since
   * @returns {boolean | Condition} whether the watched keys were unchanged at each later EXEC so far
   */
  areUnchanged(since) {
    const known = this.#check(since, this.#count);
    if (known !== undefined) return known;

    const condition = new Condition();
    this.#waiting.push({ since, last: this.#count, condition });
    return condition;
  }

  /**
   * @param {number} since
   * @param {number} last
   * @returns {boolean | undefined} undefined if a result in this range is missing, and the others are good
   */
  #check(since, last) {
    if (this.#lastFailed > since) return false;
    return since === last || this.#known >= last ? true : undefined;
  }

  #decideWaiting() {
    while (this.isAwaited) {
      const [{ since, last, condition }] = this.#waiting;
      const isMet = this.#check(since, last);
      if (isMet === undefined) return;
      this.#waiting.shift();
      condition.decide(isMet);
    }
  }
}

exports.ExecResults = ExecResults;
