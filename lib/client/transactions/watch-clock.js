'use strict';

const { performance } = require('../../clock');

/** A request advances the clock by at most this many milliseconds. */
const MAX_STEP_MS = 100;

/**
 * Measures the age of watches. A caller cannot send its transaction while its commands wait in the client's
 * queue, so a request that takes long advances this clock only a little.
 */
class WatchClock {
  /** The time for which the clock has been stopped so far. */
  #stopped = 0;
  /** The clock stops at this time, unless the observed request has settled by then. */
  #stopsAt = Infinity;
  /**
   * The last request that was sent after the observed one. It is observed next.
   * @type {Promise<unknown> | undefined}
   */
  #next;

  now() {
    return Math.min(performance.now(), this.#stopsAt) - this.#stopped;
  }

  /** @param {Promise<unknown>} reply */
  observe(reply) {
    if (this.#stopsAt < Infinity) {
      this.#next = reply;
      return;
    }
    this.#stopsAt = performance.now() + MAX_STEP_MS;
    const resume = () => {
      const next = this.#next;
      this.#stopped += Math.max(0, performance.now() - this.#stopsAt);
      this.#stopsAt = Infinity;
      this.#next = undefined;
      if (next !== undefined) this.observe(next);
    };
    reply.then(resume, resume);
  }
}

exports.WatchClock = WatchClock;
