'use strict';

// Counts the callers that have watched a key and have not sent their transactions yet.
//
//   caller   call
//   A, B     watch('k'), get('k')          The key has two watches.
//   A        multi().set('k', 1).exec()    A commits, and the server no longer watches the key.
//   B        multi().set('k', 2).exec()    One watch is left from before A's write, so B gets null.
//
// When the key may have changed, it is *invalidated*: its transactions conflict until no caller is left that may have
// read the old value. Callers cannot be told apart, so a transaction ends the oldest watch. That never shortens the
// time of a slow caller.
//
// Under steady traffic, that rule also lets each new caller take the place of an abandoned watch, which then never
// expires. So if transactions still conflict after the timeout, new WATCH commands are *held*: their callers get no
// reply until the earlier watches are gone.

/** A caller has this fraction of the timeout to send its transaction. The rest is a margin for timers. */
const LIFETIME_FRACTION = 0.9;

/**
 * @typedef {object} KeyOwner
 * @property {import('./watch-clock').WatchClock} clock
 * @property {() => number} timeout
 * @property {(count: number, callers: number) => void} onDropped watches have ended without a transaction
 * @property {() => void} onUnused the key has no watch left
 */

/** The watches of one key. */
class WatchedKey {
  #owner;
  /**
   * When each remaining watch began, at the latest.
   * @type {number[]}
   */
  #times = [];
  /** The smallest number of keys in a WATCH of this key. */
  #fewestKeys = Infinity;
  #isUnused = false;
  /** A transaction has conflicted since the invalidation began. */
  #hasConflict = false;
  /** @type {((hasExpired: boolean) => void) | undefined} */
  #resolveInvalidated;
  /** @type {(() => void) | undefined} */
  #cancelTimer;

  /** Identifies the set of keys in the last WATCH of this key. */
  keyGroup = '';
  /** A transaction followed the last WATCH, and may have come from the same caller. */
  maybeConsumed = false;
  /** An UNWATCH of an unknown caller has probably ended the last WATCH. */
  maybeUnwatched = false;
  /** Several callers have watched the key at the same time. A single caller can leave several watches, too. */
  isShared = false;
  /**
   * Is set while the key is invalidated. It resolves to true if the time was up, and to false if all callers have
   * sent their transactions.
   * @type {Promise<boolean> | undefined}
   */
  invalidated;
  /**
   * Is set while new WATCH commands are held, and resolves when their callers may go on.
   * @type {Promise<void> | undefined}
   */
  hold;

  /**
   * @param {import('../../../connection/encode').Argument} key
   * @param {number} since the number of EXEC commands before the first WATCH of the key
   * @param {KeyOwner} owner
   */
  constructor(key, since, owner) {
    this.key = key;
    this.since = since;
    this.#owner = owner;
  }

  get count() {
    return this.#times.length;
  }

  get lastWatchTime() {
    return this.#times[this.#times.length - 1];
  }

  /** The callers of this key, at most. One with several keys counts in part, so that the sum over all keys is right. */
  get callers() {
    return this.#times.length / this.#fewestKeys;
  }

  get #lifetime() {
    return LIFETIME_FRACTION * this.#owner.timeout();
  }

  /**
   * @param {string} keyGroup
   * @param {number} keyCount the number of keys in the WATCH
   * @param {boolean} isConcurrent another WATCH has not resolved yet
   */
  addWatch(keyGroup, keyCount, isConcurrent) {
    this.#fewestKeys = Math.min(this.#fewestKeys, keyCount);
    this.#times.push(this.#owner.clock.now());
    this.keyGroup = keyGroup;
    this.maybeConsumed = false;
    this.maybeUnwatched = false;
    this.isShared ||= isConcurrent && this.#times.length > 1;
  }

  /** Removes one watch, because its caller has sent a transaction or has given up. The others may be outdated now. */
  releaseWatch() {
    // During a hold, the only new watches are those whose deadline has ended their wait. They must not renew the others.
    if (this.hold) this.#times.pop();
    else this.#times.shift();
    this.invalidate();
  }

  /** @returns {Promise<unknown> | undefined} resolves when the caller whose transaction has conflicted may retry */
  onConflict() {
    this.#hasConflict = this.invalidated !== undefined;
    return this.invalidated;
  }

  /** Records that the key may have changed since its remaining callers read it. */
  invalidate() {
    if (this.#isUnused) return;

    this.#dropExpired();
    if (this.#times.length === 0) this.forget();
    else if (this.invalidated === undefined) {
      this.invalidated = new Promise((resolve) => {
        this.#resolveInvalidated = resolve;
      });
      this.#setTimer(this.#owner.timeout());
    }
  }

  /** Drops all watches. A later WATCH of the key gets a new object. */
  forget() {
    this.#keepOnly([]);
    this.#isUnused = true;
    this.#owner.onUnused();
    this.#endInvalidation(false);
  }

  #dropExpired() {
    const oldest = this.#owner.clock.now() - this.#lifetime;
    this.#keepOnly(this.#times.filter((time) => time > oldest));
  }

  /** @param {number[]} times */
  #keepOnly(times) {
    const dropped = this.#times.length - times.length;
    this.#times = times;
    if (dropped > 0) this.#owner.onDropped(dropped, dropped / this.#fewestKeys);
  }

  /** @param {number} ms */
  #setTimer(ms) {
    this.#cancelTimer = this.#owner.clock.setTimeout(() => this.#onTimeout(), ms);
  }

  #onTimeout() {
    this.#dropExpired();
    if (this.#times.length > 0 && this.#hasConflict && !this.hold) return this.#beginHold();

    this.#endInvalidation(true);
    this.invalidate();
  }

  #beginHold() {
    const { clock } = this.#owner;
    const last = this.lastWatchTime;
    // With equal times, it does not matter which of these watches a transaction ends.
    this.#times.fill(last);
    this.#setTimer(last + this.#lifetime - clock.now());

    // The callers that have conflicted retry first, because a held caller may abandon its watch, too.
    /** @type {(hasExpired: boolean) => Promise<void> | undefined} */
    const afterRetries = (hasExpired) =>
      hasExpired ? new Promise((resolve) => clock.setTimeout(resolve, this.#lifetime)) : undefined;
    this.hold = this.invalidated?.then(afterRetries);
  }

  /** @param {boolean} hasExpired */
  #endInvalidation(hasExpired) {
    this.#cancelTimer?.();
    this.#resolveInvalidated?.(hasExpired);
    this.invalidated = undefined;
    this.hold = undefined;
    this.#hasConflict = false;
  }
}

exports.WatchedKey = WatchedKey;
