'use strict';

// Lets a caller wait for the other callers of its key, but not beyond its deadline or the closing of the client.
//
//   caller     call
//   A, B, C    watch('k')
//   A          multi().set('k', 1).exec()    A commits.
//   B          multi().set('k', 2).exec()    B gets its null only when C has sent its transaction, or has timed out.
//
// Without that delay, B's next attempt could not be told from C's outdated one. A held WATCH (`watched-key.js`) waits
// here too.

const { clearTimeout, performance, setTimeout } = require('../../../clock');
const { MAX_TIMER_MS } = require('../../../connection/durations');

/** A caller that has to wait sends its transaction within this many timeouts. */
const DELAYED_CALLER_TIMEOUTS = 3;

/** The callers that wait for the result of a held WATCH or of a conflict. */
class DelayedCallers {
  #clock;
  #timeout;
  #until = 0;
  /**
   * Each of these functions ends one wait.
   * @type {Set<() => void>}
   */
  #waits = new Set();

  /**
   * @param {import('./watch-clock').WatchClock} clock
   * @param {() => number} timeout
   */
  constructor(clock, timeout) {
    this.#clock = clock;
    this.#timeout = timeout;
  }

  /** Until this time, a caller may send its transaction if its WATCH was held, or if closing has ended its wait. */
  get until() {
    return this.#until;
  }

  get isExpected() {
    return this.#clock.now() < this.#until;
  }

  /** Records that a caller will send its transaction late. */
  expect() {
    this.#until = this.#clock.now() + DELAYED_CALLER_TIMEOUTS * this.#timeout();
  }

  /**
   * @param {Promise<unknown>} promise
   * @param {number} end a time of `performance.now()`
   * @returns {Promise<void>} resolves when `promise` has settled, or at that time. The process stays alive until then
   */
  wait(promise, end) {
    return new Promise((resolve) => {
      const endWait = () => {
        clearTimeout(timer);
        this.#waits.delete(endWait);
        resolve();
      };
      const timer = setTimeout(endWait, Math.min(Math.max(0, end - performance.now()), MAX_TIMER_MS));
      this.#waits.add(endWait);
      promise.then(endWait, endWait);
    });
  }

  /** Ends all waits early. */
  releaseAll() {
    if (this.#waits.size > 0) this.expect();
    for (const endWait of this.#waits) endWait();
  }
}

exports.DelayedCallers = DelayedCallers;
