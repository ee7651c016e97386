'use strict';

const { clearTimeout, performance, setTimeout } = require('../clock');
const { WATCH, IDEMPOTENT, UNWATCH } = require('../commands/delivery');
const { keyPositions } = require('../commands/key-positions');
const { bytesOf } = require('../connection/encode');
const { MAX_WATCH_ROUND_TRIP_MS, MIN_WATCH_TIMEOUT_MS } = require('../connection/durations');

/** @typedef {import('./core').Core} Core */
/** @typedef {import('../connection/encode').Argument} Argument */
/** @typedef {() => Promise<any[]>} Send */

/** Round trips that a function may need between WATCH and EXEC. */
const ROUND_TRIPS_BEFORE_EXEC = 10;
/** A watch that a transaction may have consumed is forgotten after this many timeouts. */
const CONSUMED_WATCH_TIMEOUTS = 3;
/**
 * When a key is invalidated, watches older than this fraction of the timeout are dropped. It is below 1, so that every
 * watch from before the invalidation is dropped when the timeout ends.
 */
const STALE_WATCH_FRACTION = 0.9;

/**
 * A key, and the functions that have watched it and have not sent their transaction yet. Nobody knows which function a
 * call comes from, so they are only counted.
 */
class WatchedKey {
  /** @param {Argument} key */
  constructor(key) {
    this.key = key;
    /** When each of them has watched it. @type {number[]} */
    this.watchTimes = [];
    /** Keys that were watched together. */
    this.keyGroup = '';
    /** A transaction without the key came behind the last WATCH, and may have been that of the function. */
    this.maybeConsumed = false;
    /** It was watched again behind a transaction, whose result tells whether it had changed before. */
    this.isRewatched = false;
    /** Set when the key may have changed; settles when none is left who read it before. @type {Promise<void> | undefined} */
    this.invalidated = undefined;
    /** @type {() => void} */
    this.endInvalidation = () => undefined;
  }
}

/**
 * WATCH for functions that share a client. On the server, WATCH and EXEC are those of one connection: what was watched
 * protects the next transaction. That ends all of them; so keys that others still need are watched again right behind
 * it. If several functions have watched the same key, the first transaction with it counts, and the others conflict.
 */
class Watches {
  /** @param {Core} core */
  constructor(core) {
    this.core = core;
    /** By the bytes of the key. @type {Map<string, WatchedKey>} */
    this.keys = new Map();
    /** Something was watched since the last transaction. */
    this.watchedSinceExec = false;
    /** The last transaction, until its result is known. @type {Promise<unknown> | undefined} */
    this.runningExec = undefined;
    /** Milliseconds that others wait for a function that has watched the same key and never sends a transaction. */
    this.timeout = MIN_WATCH_TIMEOUT_MS;
    /** The connection that watched was given up. */
    this.isLost = false;
  }

  /** The next transaction conflicts, because it is sent on another connection than its WATCH. */
  lose() {
    this.isLost = this.isActive;
  }

  /** While it is true, transactions depend on their connection. */
  get isActive() {
    return this.keys.size > 0;
  }

  /**
   * @param {Argument[]} keys
   * @param {number} flags of the reply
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

  /** @param {number} flags of the reply @param {number} deadline */
  unwatch(flags, deadline) {
    const reply = this.core.sink.request('unwatch', ['unwatch'], IDEMPOTENT | UNWATCH | flags, deadline);
    const open = [...this.keys.values()].filter(({ maybeConsumed }) => !maybeConsumed);
    // Whose it is can only be told if all have watched the same.
    if (open.every(({ keyGroup }) => keyGroup === open[0].keyGroup))
      for (const entry of open) this.releaseWatch(entry);
    this.watchedSinceExec = false;
    if (!this.isActive) this.isLost = false;
    this.rewatch();
    return reply;
  }

  /**
   * @param {Argument[][]} commands of a transaction
   * @param {Send} send
   * @param {boolean} isHelper of the helpers, which know of no WATCH
   * @returns {Promise<any[]>} the replies; the last one is null if a key has changed
   */
  execute(commands, send, isHelper) {
    return this.isActive ? this.executeAfterRunning(commands, send, isHelper) : send();
  }

  /** @type {Watches['execute']} */
  async executeAfterRunning(commands, send, isHelper) {
    // A WATCH is forgotten some time after a transaction, which would have ended it in ioredis.
    const recently = performance.now() - CONSUMED_WATCH_TIMEOUTS * this.timeout;
    for (const [name, { maybeConsumed, invalidated, watchTimes }] of this.keys)
      if (maybeConsumed && !invalidated && watchTimes[watchTimes.length - 1] < recently)
        this.keys.delete(name);
    const used = () => (isHelper ? [] : this.watchedKeysOf(commands));
    // What the one before finds decides about those that use the same keys.
    while (this.runningExec !== undefined && used().some((entry) => entry.isRewatched && !entry.invalidated))
      await this.runningExec;
    return this.executeWith(used(), send, isHelper);
  }

  /**
   * @param {WatchedKey[]} used keys of the transaction that are watched
   * @param {Send} send
   * @param {boolean} isHelper
   * @returns {Promise<any[]>}
   */
  async executeWith(used, send, isHelper) {
    const isConditional = used.length > 0 || (this.watchedSinceExec && !isHelper);
    // The transaction is sent first, because the sink may change to another connection once nothing is watched.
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
    // The conflict is reported only when all callers that read the old value have sent their transactions. Otherwise
    // this caller's next attempt could not be told from theirs.
    await Promise.all(used.map((entry) => entry.invalidated));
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

  /** The server decides whether a transaction is executed. @param {ReturnType<Send>} reply */
  async awaitVerdict(reply) {
    const others = this.rewatch();
    const replies = await reply;
    if (replies.at(-1) !== null) return replies;
    // What is known to have changed must not stop those that begin now. Unless another key was watched since then.
    const hasNoNewKeys = [...this.keys.values()].every(
      (entry) => entry.invalidated || others.includes(entry)
    );
    if (hasNoNewKeys && !this.watchedSinceExec) this.send('unwatch', [], IDEMPOTENT | UNWATCH);
    // Which key has changed is not said.
    for (const entry of others) this.invalidate(entry);
    return replies;
  }

  /** Watches on the server what functions still need. @returns {WatchedKey[]} */
  rewatch() {
    const others = [...this.keys.values()].filter(({ invalidated }) => invalidated === undefined);
    for (const entry of others) entry.isRewatched = true;
    const keys = others.map(({ key }) => key);
    if (keys.length > 0) this.send('watch', keys, WATCH);
    return others;
  }

  /** @param {string} name @param {Argument[]} keys @param {number} flags */
  send(name, keys, flags) {
    const { deadline, sink } = this.core;
    // As a group, which an open transaction does not collect.
    sink.requestGroup(name, [[name, ...keys]], flags, deadline).catch(() => undefined);
  }

  /** @param {Argument[][]} commands @returns {WatchedKey[]} */
  watchedKeysOf(commands) {
    const names = new Set(
      commands.flatMap((args) =>
        keyPositions(String(args[0]).toLowerCase(), args).map((at) => bytesOf(args[at]))
      )
    );
    return [...names].flatMap((name) => this.keys.get(name) ?? []);
  }

  /** One of its users has sent a transaction with the key, or does not need it any more. @param {WatchedKey} entry */
  releaseWatch(entry) {
    entry.watchTimes.shift();
    this.invalidate(entry);
  }

  /** The key may have changed since its users read it. @param {WatchedKey} entry */
  invalidate(entry) {
    const name = bytesOf(entry.key);
    // Forgotten; another one may be in its place.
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
