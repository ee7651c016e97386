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
/** @typedef {{timeout: number, send: () => Promise<any>, reply: Promise<any>, resolve: (reply: Promise<any>) => void}} Call */
/** @typedef {{running: Set<Promise<any>>, waiting: Call[]}} Group */

class SharedWaits {
  /** @type {Map<string, Group>} */
  #groups = new Map();

  /** @returns {Promise<unknown>[]} the replies to the shared WAITs that have yet to begin */
  unsentReplies() {
    const calls = [...this.#groups.values()].flatMap(({ waiting }) => waiting.slice(0, 1));
    return calls.map(({ reply }) => reply);
  }

  /**
   * Beyond the limit, calls share one WAIT, which begins when a running one ends and has the longest of their timeouts.
   * If the running one fails, they fail too, because their writes may be lost with its connection.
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
    group.waiting.push({ timeout, send, reply, resolve });
    return reply;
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
      const calls = group.waiting.splice(0);
      if (calls.length > 0) {
        const longest = calls.reduce((a, b) => (b.timeout > a.timeout ? b : a));
        const shared = hasFailed ? reply : this.#start(name, group, longest.send);
        for (const { resolve } of calls) resolve(shared);
      }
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
