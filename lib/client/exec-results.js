'use strict';

/** The results of the EXEC commands that have ended the server's watches, numbered from 1. */
class ExecResults {
  count = 0;
  /** The number of the last EXEC that has not shown the watched keys to be unchanged. */
  #lastFailed = 0;
  /**
   * Resolves when all results are known.
   * @type {Promise<unknown> | undefined}
   */
  #pending;

  /** @param {Promise<boolean>} isUnchanged */
  add(isUnchanged) {
    const number = ++this.count;
    this.#pending = Promise.all([isUnchanged, this.#pending]).then(([result]) => {
      if (!result) this.#lastFailed = number;
      if (number === this.count) this.#pending = undefined;
    });
  }

  /**
   * @param {number} since
   * @returns {boolean | Promise<boolean>} whether the watched keys were unchanged at each later EXEC so far
   */
  areUnchanged(since) {
    const check = () => this.#lastFailed <= since;
    return since === this.count || this.#pending === undefined ? check() : this.#pending.then(check);
  }
}

exports.ExecResults = ExecResults;
