'use strict';

// UNWATCH names no key, so this file guesses whose watch it ends.
//
//   caller   call          commands on the wire
//   A        watch('a')    WATCH a
//   B        watch('b')    WATCH b
//   A        unwatch()     UNWATCH, WATCH a b      The call could be B's, so neither watch ends.
//
// B's transaction then returns null if `a` or `b` changes after the new WATCH. An earlier change of `b` goes unnoticed,
// because the same three calls could come from one caller that wants to forget it. Only if there is evidence of several
// callers, such as overlapping `watch()` calls for one key, does `index.js` check for changes before the UNWATCH.
//
// The ambiguous calls are counted. When there are as many as callers, nobody has to wait for those callers any more.

const { nextTick } = require('../../../clock');

/** @typedef {import('./watched-key').WatchedKey} WatchedKey */

/** The shares of a caller with several keys are fractions, so their sum may be slightly off. */
const ROUNDING = 1e-6;

/**
 * @param {Iterable<WatchedKey>} keys all watched keys
 * @returns {WatchedKey[]} the keys of the caller that sends UNWATCH, or none if that could be any of several
 */
function keysOfUnwatch(keys) {
  const all = [...keys];
  const open = all.filter(({ maybeConsumed }) => !maybeConsumed);
  // A wrong guess on a shared key would let an outdated transaction pass for that of the next caller.
  const candidates = open.some(({ isShared }) => isShared) ? all : open;
  return candidates.every(({ keyGroup }) => keyGroup === open[0].keyGroup) ? open : [];
}

/** Counts the UNWATCH commands whose caller is unknown. When there are as many as callers, all have given up. */
class AmbiguousUnwatches {
  #count = 0;
  #isAfterExec = false;

  /** Some callers send UNWATCH when they get the result of EXEC, although their watch has already ended. */
  onExecResult() {
    if (this.#isAfterExec) return;
    this.#isAfterExec = true;
    nextTick(() => {
      this.#isAfterExec = false;
    });
  }

  add() {
    if (!this.#isAfterExec) this.#count++;
  }

  /** @param {number} callers whose watches were dropped. They may be the ones that had given up */
  onDropped(callers) {
    this.#count = Math.max(0, this.#count - callers);
  }

  /**
   * @param {Iterable<WatchedKey>} keys all watched keys
   * @returns {WatchedKey[]} the invalidated keys, if no caller is left that could send a transaction
   */
  findAbandoned(keys) {
    if (this.#count === 0) return [];

    const entries = [...keys];
    const callers = entries.reduce((sum, entry) => sum + entry.callers, 0);
    if (callers > this.#count + ROUNDING) return [];

    this.#count = callers;
    return entries.filter(({ invalidated }) => invalidated !== undefined);
  }
}

exports.AmbiguousUnwatches = AmbiguousUnwatches;
exports.keysOfUnwatch = keysOfUnwatch;
