'use strict';

const { Condition } = require('../../connection/condition');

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
   * Each of these transactions needs the results after `since`, up to `last`. A paced one is known to conflict, and
   * waits for all of them nevertheless.
   * @type {{since: number, last: number, isPaced: boolean, condition: Condition}[]}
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
   * @param {boolean} pacesConflict if the transaction is already known to conflict, it still waits for the results
   * @returns {boolean | Condition} whether the watched keys were unchanged at each later EXEC so far
   */
  areUnchanged(since, pacesConflict) {
    const isPaced = pacesConflict && this.#lastFailed > since;
    const known = this.#check(since, this.#count, isPaced);
    if (known !== undefined) return known;

    const condition = new Condition();
    this.#waiting.push({ since, last: this.#count, isPaced, condition });
    return condition;
  }

  /**
   * @param {number} since
   * @param {number} last
   * @param {boolean} isPaced
   * @returns {boolean | undefined} undefined if a result in this range is missing, and the others are good
   */
  #check(since, last, isPaced) {
    if (this.#lastFailed > since) return isPaced && this.#known < last ? undefined : false;
    return since === last || this.#known >= last ? true : undefined;
  }

  #decideWaiting() {
    while (this.isAwaited) {
      const [{ since, last, isPaced, condition }] = this.#waiting;
      const isMet = this.#check(since, last, isPaced);
      if (isMet === undefined) return;
      this.#waiting.shift();
      condition.decide(isMet);
    }
  }
}

exports.ExecResults = ExecResults;
