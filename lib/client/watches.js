'use strict';

const { clearTimeout, performance, setTimeout } = require('../clock');
const { WATCH, IDEMPOTENT, UNWATCH } = require('../commands/delivery');
const { keyPositions } = require('../commands/key-positions');
const { bytesOf } = require('../connection/encode');
const { MAX_WATCH_ROUND_TRIP_MS, MIN_WATCH_TIMEOUT_MS } = require('../connection/durations');

/** @typedef {import('./core').Core} Core */
/** @typedef {import('../connection/encode').Argument} Argument */
/** @typedef {() => Promise<any[]>} Send */

/** A caller may need this many round trips between WATCH and EXEC. */
const ROUND_TRIPS_BEFORE_EXEC = 10;
/** A watch that a transaction may have consumed is forgotten after this many timeouts. */
const CONSUMED_WATCH_TIMEOUTS = 3;
/**
 * When a key is invalidated, watches older than this fraction of the timeout are dropped. It is below 1, so
 * that every watch from before the invalidation is dropped when the timeout ends.
 */
const STALE_WATCH_FRACTION = 0.9;

/**
 * A key that callers have watched without having sent their transactions yet. Callers cannot be told apart,
 * so only the times of their WATCH commands are recorded.
 */
class WatchedKey {
  /** @param {Argument} key */
  constructor(key) {
    this.key = key;
    /**
     * The time of each outstanding WATCH.
     * @type {number[]}
     */
    this.watchTimes = [];
    /** Identifies the set of keys in the last WATCH of this key. */
    this.keyGroup = '';
    /** A transaction without this key followed the last WATCH, and may have come from the same caller. */
    this.maybeConsumed = false;
    /**
     * The key was watched again after a transaction. The result of that transaction tells whether the key had
     * changed.
     */
    this.isRewatched = false;
    /**
     * This is set when the key may have changed. It resolves when no caller that read the old value is left.
     * @type {Promise<void> | undefined}
     */
    this.invalidated = undefined;
    /** @type {() => void} */
    this.endInvalidation = () => undefined;
  }
}

/**
 * Implements WATCH for callers that share a connection. EXEC clears all watches of the connection, so the
 * keys that other callers still need are watched again after each EXEC. If several callers have watched the
 * same key, the first transaction with that key succeeds and the others conflict.
 */
class Watches {
  /** @param {Core} core */
  constructor(core) {
    this.core = core;
    /**
     * The watched keys, indexed by their bytes.
     * @type {Map<string, WatchedKey>}
     */
    this.keys = new Map();
    this.watchedSinceExec = false;
    /**
     * Resolves when the last transaction has its result.
     * @type {Promise<unknown> | undefined}
     */
    this.runningExec = undefined;
    /**
     * Other callers wait this many milliseconds for a caller that has watched the same key and sends no
     * transaction.
     */
    this.timeout = MIN_WATCH_TIMEOUT_MS;
    /** The connection that carried the WATCH was closed. */
    this.isLost = false;
  }

  /** Makes the next transaction conflict, because it will be sent on another connection than its WATCH. */
  lose() {
    this.isLost = this.isActive;
  }

  /** While keys are watched, transactions must stay on the same connection. */
  get isActive() {
    return this.keys.size > 0;
  }

  /**
   * @param {Argument[]} keys
   * @param {number} flags the flags for the type of the reply
   * @param {number} deadline
   */
  async watch(keys, flags, deadline) {
    const start = performance.now();
    const names = keys.map(bytesOf);
    const watched = names.map((name, i) => {
      const entry = this.keys.get(name) ?? new WatchedKey(keys[i]);
      this.keys.set(name, entry);
      entry.watchTimes.push(start);
      entry.keyGroup = names.join();
      entry.maybeConsumed = false;
      return entry;
    });
    this.watchedSinceExec = true;
    try {
      const reply = await this.core.sink.request('watch', ['watch', ...keys], WATCH | flags, deadline);
      const roundTrip = Math.min(performance.now() - start, MAX_WATCH_ROUND_TRIP_MS);
      this.timeout = Math.max(MIN_WATCH_TIMEOUT_MS, ROUND_TRIPS_BEFORE_EXEC * roundTrip);
      return reply;
    } catch (error) {
      for (const entry of watched) this.releaseWatch(entry);
      throw error;
    }
  }

  /**
   * @param {number} flags the flags for the type of the reply
   * @param {number} deadline
   */
  unwatch(flags, deadline) {
    const reply = this.core.sink.request('unwatch', ['unwatch'], IDEMPOTENT | UNWATCH | flags, deadline);
    const open = [...this.keys.values()].filter(({ maybeConsumed }) => !maybeConsumed);
    // UNWATCH can be attributed to a caller only if all callers have watched the same keys.
    if (open.every(({ keyGroup }) => keyGroup === open[0].keyGroup))
      for (const entry of open) this.releaseWatch(entry);
    this.watchedSinceExec = false;
    if (!this.isActive) this.isLost = false;
    this.rewatch();
    return reply;
  }

  /**
   * @param {Argument[][]} commands the commands of a transaction
   * @param {Send} send
   * @param {boolean} isHelper true for a transaction of a helper function, which no WATCH may affect
   * @returns {Promise<any[]>} the replies; the last one is null if a key has changed
   */
  execute(commands, send, isHelper) {
    return this.isActive ? this.executeAfterRunning(commands, send, isHelper) : send();
  }

  /** @type {Watches['execute']} */
  async executeAfterRunning(commands, send, isHelper) {
    // A watch expires some time after a transaction that would have cleared it in ioredis.
    const recently = performance.now() - CONSUMED_WATCH_TIMEOUTS * this.timeout;
    for (const [name, { maybeConsumed, invalidated, watchTimes }] of this.keys)
      if (maybeConsumed && !invalidated && watchTimes[watchTimes.length - 1] < recently)
        this.keys.delete(name);
    const used = () => (isHelper ? [] : this.watchedKeysOf(commands));
    // The result of the running transaction decides whether a transaction with the same keys conflicts.
    while (this.runningExec !== undefined && used().some((entry) => entry.isRewatched && !entry.invalidated))
      await this.runningExec;
    return this.executeWith(used(), send, isHelper);
  }

  /**
   * @param {WatchedKey[]} used the watched keys that the transaction uses
   * @param {Send} send
   * @param {boolean} isHelper
   * @returns {Promise<any[]>}
   */
  async executeWith(used, send, isHelper) {
    const isConditional = used.length > 0 || (this.watchedSinceExec && !isHelper);
    // The transaction is sent first, because the sink may change to another connection once nothing is
    // watched.
    const reply = this.sendUnlessInvalidated(used, send);
    for (const entry of used) this.releaseWatch(entry);
    if (!isHelper) {
      this.watchedSinceExec = false;
      for (const entry of this.keys.values()) entry.maybeConsumed = true;
    }
    if (reply !== undefined) {
      const replies = await this.markRunning(this.awaitVerdict(reply));
      if (replies.at(-1) !== null) return replies;
      // Another caller's WATCH has aborted a transaction that depends on no key, so it is sent again.
      if (!isConditional) return this.executeWith([], send, isHelper);
    }
    // The conflict is reported only when all callers that read the old value have sent their transactions.
    // Otherwise this caller's next attempt could not be distinguished from theirs.
    const othersHaveSent = Promise.all(used.map((entry) => entry.invalidated));
    this.core.connection.keepAliveUntil(othersHaveSent);
    await othersHaveSent;
    return [null];
  }

  /**
   * @param {WatchedKey[]} used
   * @param {Send} send
   * @returns {Promise<any[]> | undefined} undefined if one of the keys is known to have changed
   */
  sendUnlessInvalidated(used, send) {
    if (used.some(({ invalidated }) => invalidated !== undefined)) return undefined;
    if (!this.isLost) return send();
    this.isLost = false;
    return Promise.resolve([null]);
  }

  /**
   * Sets `runningExec` until the transaction has a result.
   * @param {Promise<any[]>} result
   */
  markRunning(result) {
    const ignore = () => undefined;
    const running = result.then(ignore, ignore);
    this.runningExec = running;
    running.then(() => {
      if (this.runningExec === running) this.runningExec = undefined;
    });
    return result;
  }

  /**
   * Watches the remaining keys again, and invalidates them if the server has aborted the transaction.
   * @param {ReturnType<Send>} reply
   */
  async awaitVerdict(reply) {
    const others = this.rewatch();
    const replies = await reply;
    if (replies.at(-1) !== null) return replies;
    // Keys that are known to have changed must not abort new transactions. UNWATCH is skipped if another key
    // has been watched in the meantime.
    const hasNoNewKeys = [...this.keys.values()].every(
      (entry) => entry.invalidated || others.includes(entry)
    );
    if (hasNoNewKeys && !this.watchedSinceExec) this.send('unwatch', [], IDEMPOTENT | UNWATCH);
    // The server does not report which key has changed.
    for (const entry of others) this.invalidate(entry);
    return replies;
  }

  /**
   * Sends WATCH for the keys that callers still need.
   * @returns {WatchedKey[]}
   */
  rewatch() {
    const others = [...this.keys.values()].filter(({ invalidated }) => invalidated === undefined);
    for (const entry of others) entry.isRewatched = true;
    const keys = others.map(({ key }) => key);
    if (keys.length > 0) this.send('watch', keys, WATCH);
    return others;
  }

  /**
   * @param {string} name
   * @param {Argument[]} keys
   * @param {number} flags
   */
  send(name, keys, flags) {
    const { deadline, sink } = this.core;
    // The command is sent as a group, so that an inline transaction does not collect it.
    sink.requestGroup(name, [[name, ...keys]], flags, deadline).catch(() => undefined);
  }

  /**
   * @param {Argument[][]} commands
   * @returns {WatchedKey[]}
   */
  watchedKeysOf(commands) {
    const names = new Set(
      commands.flatMap((args) =>
        keyPositions(String(args[0]).toLowerCase(), args).map((at) => bytesOf(args[at]))
      )
    );
    return [...names].flatMap((name) => this.keys.get(name) ?? []);
  }

  /**
   * Removes one watch, because its caller has sent a transaction with the key or no longer needs it.
   * @param {WatchedKey} entry
   */
  releaseWatch(entry) {
    entry.watchTimes.shift();
    this.invalidate(entry);
  }

  /**
   * Records that the key may have changed since its remaining callers read it.
   * @param {WatchedKey} entry
   */
  invalidate(entry) {
    const name = bytesOf(entry.key);
    // The entry has expired, and a new one may have replaced it.
    if (this.keys.get(name) !== entry) return;
    const recently = performance.now() - STALE_WATCH_FRACTION * this.timeout;
    entry.watchTimes = entry.watchTimes.filter((since) => since > recently);
    if (entry.watchTimes.length === 0) {
      this.keys.delete(name);
      entry.endInvalidation();
    } else if (entry.invalidated === undefined) {
      entry.invalidated = new Promise((resolve) => {
        const timer = setTimeout(() => {
          entry.endInvalidation();
          this.invalidate(entry);
        }, this.timeout).unref();
        entry.endInvalidation = () => {
          clearTimeout(timer);
          entry.invalidated = undefined;
          resolve();
        };
      });
    }
  }
}

exports.Watches = Watches;
