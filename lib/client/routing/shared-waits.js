'use strict';

// Each running WAIT occupies a connection, so many concurrent calls could take all connections of the server. WAIT covers
// all earlier writes of its client, so one that is sent after several calls can answer them all.

/** This many WAITs with the same question run at once. The main connection takes one, and the pool keeps the others. */
const MAX_RUNNING = 4;

/**
 * @typedef {object} Question
 * @property {string} key is equal for calls that differ only in their timeouts
 * @property {number} timeout in milliseconds, or 0 for none
 */
/**
 * A call that waits for a shared WAIT.
 * @typedef {object} Call
 * @property {number} timeout
 * @property {() => Promise<any>} send
 * @property {Promise<any>} reply
 * @property {(reply: Promise<any>) => void} resolve
 * @property {Promise<any>[]} earlier the replies to the WAITs that were running at the call
 */
/** @typedef {{running: Set<Promise<any>>, waiting: Call[]}} Group */

class SharedWaits {
  /** @type {Map<string, Group>} */
  #groups = new Map();

  /** @returns {Promise<unknown>[]} the replies to the shared WAITs that have yet to begin */
  unsentReplies() {
    return [...this.#groups.values()].flatMap(({ waiting }) => waiting.map(({ reply }) => reply));
  }

  /**
   * Beyond the limit, calls share one WAIT, which begins when one of the running ones succeeds. If all of those fail,
   * the calls fail too, because their writes may be lost with the server.
   * @template T
   * @param {Question} question
   * @param {() => Promise<T>} send
   * @returns {Promise<T>}
   */
  run({ key, timeout }, send) {
    // The timeouts of a group differ by less than a factor of two. The server rejects a fraction.
    const name = `${key} ${Math.floor(Math.log2(timeout))} ${Number.isInteger(timeout)}`;
    const group = this.#groups.get(name) ?? { running: new Set(), waiting: [] };
    if (group.running.size < MAX_RUNNING) return this.#start(name, group, send);

    /** @type {Call['resolve']} */
    let resolve = () => undefined;
    const reply = new Promise((settle) => {
      resolve = settle;
    });
    group.waiting.push({ timeout, send, reply, resolve, earlier: [...group.running] });
    return reply;
  }

  /** Begins the shared WAITs at once, although that exceeds the limit. */
  startAll() {
    for (const [name, group] of this.#groups) this.#share(name, group, group.waiting.splice(0));
  }

  /**
   * Sends one WAIT for these calls, with the longest of their timeouts.
   * @param {string} name
   * @param {Group} group
   * @param {Call[]} calls
   */
  #share(name, group, calls) {
    if (calls.length === 0) return;
    const longest = calls.reduce((a, b) => (b.timeout > a.timeout ? b : a));
    const shared = this.#start(name, group, longest.send);
    for (const { resolve } of calls) resolve(shared);
  }

  /**
   * @template T
   * @param {string} name
   * @param {Group} group
   * @param {() => Promise<T>} send
   */
  #start(name, group, send) {
    const reply = send();
    this.#groups.set(name, group);
    group.running.add(reply);

    const onEnd = (/** @type {boolean} */ hasFailed) => {
      group.running.delete(reply);
      const isDecided = (/** @type {Call} */ { earlier }) =>
        hasFailed ? !earlier.some((other) => group.running.has(other)) : earlier.includes(reply);
      const calls = group.waiting.filter(isDecided);
      group.waiting = group.waiting.filter((call) => !isDecided(call));

      if (hasFailed) for (const { resolve } of calls) resolve(reply);
      else this.#share(name, group, calls);
      if (group.running.size === 0) this.#groups.delete(name);
    };
    reply.then(
      () => onEnd(false),
      () => onEnd(true)
    );
    return reply;
  }
}

exports.SharedWaits = SharedWaits;
