'use strict';

const { bytesOf } = require('../../connection/encode');

/** @import { WatchedKey } from './watched-key' */

/** The keys of the first rounds stay watched, because a slow caller among them may have caused all later rounds. */
const FIRST_ROUNDS = 2;
/** Any other key stays watched for this many rounds. */
const MIN_KEPT_ROUNDS = 8;
const MAX_KEPT_ROUNDS = 512;
/** The number grows by this factor when it was too small for a transaction, so that the retry can succeed. */
const GROWTH = 8;
const MAX_REMEMBERED_KEYS = 10_000;

/**
 * Limits the keys that stay watched because it is unknown whose watch an UNWATCH has ended. Each such key makes the next
 * UNWATCH ambiguous too, until the application sends a transaction.
 *
 * A *round* is one or more WATCH commands, followed by such an UNWATCH. A key is *unclaimed* if several rounds have
 * passed without any transaction. The server then stops watching it, and a transaction that uses it conflicts.
 */
class UnclaimedKeys {
  #round = 0;
  #keptRounds = MIN_KEPT_ROUNDS;
  #lastTransactionTime = -Infinity;
  /**
   * The round of each key's last WATCH, or Infinity for a key of the first rounds.
   * @type {WeakMap<WatchedKey, number>}
   */
  #rounds = new WeakMap();
  /**
   * The time of each unclaimed key's last WATCH. It outlasts the invalidation, which does not wait for a slow caller.
   * @type {Map<string, number>}
   */
  #watchTimes = new Map();

  get isEmpty() {
    return this.#watchTimes.size === 0;
  }

  /** Begins with the first round again, because the next UNWATCH need not be ambiguous. */
  restart() {
    if (this.#round === 0) return;
    this.#round = 0;
    this.#rounds = new WeakMap();
  }

  /** @param {WatchedKey} entry */
  onWatch(entry) {
    const isFirst = this.#round < FIRST_ROUNDS || this.#rounds.get(entry) === Infinity;
    this.#rounds.set(entry, isFirst ? Infinity : this.#round);
  }

  /** @param {Iterable<WatchedKey>} entries all watched keys, of which the unclaimed ones are invalidated */
  endRound(entries) {
    const oldest = ++this.#round - this.#keptRounds;
    for (const entry of entries) {
      if (entry.invalidated || (this.#rounds.get(entry) ?? Infinity) >= oldest) continue;
      const name = bytesOf(entry.key);
      this.#watchTimes.delete(name);
      this.#watchTimes.set(name, entry.lastWatchTime);
      entry.invalidate();
    }

    this.#forgetWhile(() => this.#watchTimes.size > MAX_REMEMBERED_KEYS);
  }

  /**
   * Records a transaction of the application.
   * @param {string[]} names the bytes of its keys
   * @param {number} now
   * @returns {string[]} those that were unclaimed
   */
  claim(names, now) {
    this.restart();
    this.#lastTransactionTime = now;

    const claimed = names.filter((name) => this.#watchTimes.delete(name));
    if (claimed.length > 0) this.#keptRounds = Math.min(GROWTH * this.#keptRounds, MAX_KEPT_ROUNDS);
    return claimed;
  }

  /** @param {number} oldest an earlier watch is forgotten if a transaction has followed it */
  expire(oldest) {
    this.#forgetWhile((time) => time < oldest && time <= this.#lastTransactionTime);
  }

  /** @param {(watchTime: number) => boolean} isDue is asked for the oldest key first */
  #forgetWhile(isDue) {
    for (const [name, time] of this.#watchTimes) {
      if (!isDue(time)) return;
      this.#watchTimes.delete(name);
    }
  }
}

exports.UnclaimedKeys = UnclaimedKeys;
