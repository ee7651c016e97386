'use strict';

const { clearTimeout, performance, setTimeout } = require('../clock');
const { WATCH, IDEMPOTENT, UNWATCH } = require('../commands/delivery');
const { keyPositions } = require('../commands/key-positions');
const { bytesOf } = require('../connection/encode');
const { MIN_WATCH_TIMEOUT_MS } = require('../connection/durations');

/** @typedef {import('./core').Core} Core */
/** @typedef {import('../connection/encode').Argument} Argument */
/** @typedef {() => Promise<any[]>} Send */

/** Round trips that a function may need between WATCH and EXEC. */
const ROUND_TRIPS = 10;

/**
 * A key, and the functions that have watched it and have not sent their transaction yet. Nobody knows which function a
 * call comes from, so they are only counted.
 */
class WatchedKey {
  /** @param {Argument} key */
  constructor(key) {
    this.key = key;
    /** When each of them has watched it. @type {number[]} */
    this.users = [];
    /** Keys that were watched together. */
    this.keyGroup = '';
    /** A transaction without the key came behind the last WATCH, and may have been that of the function. */
    this.maybeConsumed = false;
    /** It was watched again behind a transaction, whose result tells whether it had changed before. */
    this.isRewatched = false;
    /** Set when the key may have changed; settles when none is left who read it before. @type {Promise<void> | undefined} */
    this.invalidated = undefined;
    /** @type {() => void} */
    this.end = () => undefined;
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
    this.running = undefined;
    /** Milliseconds that others wait for a function that has watched the same key and never sends a transaction. */
    this.limit = MIN_WATCH_TIMEOUT_MS;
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
      const one = this.keys.get(name) ?? new WatchedKey(keys[i]);
      this.keys.set(name, one);
      one.users.push(start);
      one.keyGroup = names.join();
      one.maybeConsumed = false;
      return one;
    });
    this.watchedSinceExec = true;
    try {
      const reply = await this.core.sink.request('watch', ['watch', ...keys], WATCH | flags, deadline);
      // What takes longer than a second is an outage, and no round trip.
      this.limit = Math.max(
        MIN_WATCH_TIMEOUT_MS,
        ROUND_TRIPS * Math.min(performance.now() - start, MIN_WATCH_TIMEOUT_MS)
      );
      return reply;
    } catch (error) {
      for (const one of watched) this.dropUser(one);
      throw error;
    }
  }

  /** @param {number} flags of the reply @param {number} deadline */
  unwatch(flags, deadline) {
    const reply = this.core.sink.request('unwatch', ['unwatch'], IDEMPOTENT | UNWATCH | flags, deadline);
    const open = [...this.keys.values()].filter(({ maybeConsumed }) => !maybeConsumed);
    // Whose it is can only be told if all have watched the same.
    if (open.every(({ keyGroup }) => keyGroup === open[0].keyGroup))
      for (const one of open) this.dropUser(one);
    this.watchedSinceExec = false;
    this.isLost &&= this.isActive;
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
    return this.isActive ? this.executeInTurn(commands, send, isHelper) : send();
  }

  /** @type {Watches['execute']} */
  async executeInTurn(commands, send, isHelper) {
    // A WATCH is forgotten some time after a transaction, which would have ended it in ioredis.
    const recently = performance.now() - 3 * this.limit;
    for (const [name, { maybeConsumed, invalidated, users }] of this.keys)
      if (maybeConsumed && !invalidated && users[users.length - 1] < recently) this.keys.delete(name);
    const used = () => (isHelper ? [] : this.usedBy(commands));
    // What the one before finds decides about those that use the same keys.
    while (this.running !== undefined && used().some((one) => one.isRewatched && !one.invalidated))
      await this.running;
    return this.executeWith(used(), send, isHelper);
  }

  /**
   * @param {WatchedKey[]} used keys of the transaction that are watched
   * @param {Send} send
   * @param {boolean} isHelper
   * @returns {Promise<any[]>}
   */
  async executeWith(used, send, isHelper) {
    const isSpoilt = used.some(({ invalidated }) => invalidated !== undefined);
    const isProtected = used.length > 0 || (this.watchedSinceExec && !isHelper);
    // First, because commands may change to another connection as soon as nothing is watched.
    const answered = isSpoilt ? undefined : this.isLost ? Promise.resolve([null]) : send();
    this.isLost &&= isSpoilt;
    for (const one of used) this.dropUser(one);
    if (!isHelper) {
      this.watchedSinceExec = false;
      for (const one of this.keys.values()) one.maybeConsumed = true;
    }
    if (answered !== undefined) {
      const decided = this.decide(answered);
      const isOver = () => undefined;
      const running = decided.then(isOver, isOver);
      this.running = running;
      running.then(() => {
        if (this.running === running) this.running = undefined;
      });
      const replies = await decided;
      if (replies.at(-1) !== null) return replies;
      // The WATCH of others stops nobody.
      if (!isProtected) return this.executeWith([], send, isHelper);
    }
    await Promise.all(used.map((one) => one.invalidated));
    return [null];
  }

  /** The server decides whether a transaction is executed. @param {ReturnType<Send>} answered */
  async decide(answered) {
    const others = this.rewatch();
    const replies = await answered;
    if (replies.at(-1) !== null) return replies;
    // What is known to have changed must not stop those that begin now. Unless another key was watched since then.
    const areAll = [...this.keys.values()].every((one) => one.invalidated || others.includes(one));
    if (areAll && !this.watchedSinceExec) this.send('unwatch', [], IDEMPOTENT | UNWATCH);
    // Which key has changed is not said.
    for (const one of others) this.invalidate(one);
    return replies;
  }

  /** Watches on the server what functions still need. @returns {WatchedKey[]} */
  rewatch() {
    const others = [...this.keys.values()].filter(({ invalidated }) => invalidated === undefined);
    for (const one of others) one.isRewatched = true;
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
  usedBy(commands) {
    const names = new Set(
      commands.flatMap((args) =>
        keyPositions(String(args[0]).toLowerCase(), args).map((at) => bytesOf(args[at]))
      )
    );
    return [...names].flatMap((name) => this.keys.get(name) ?? []);
  }

  /** One of its users has sent a transaction with the key, or does not need it any more. @param {WatchedKey} one */
  dropUser(one) {
    one.users.shift();
    this.invalidate(one);
  }

  /** The key may have changed since its users read it. @param {WatchedKey} one */
  invalidate(one) {
    const name = bytesOf(one.key);
    // Forgotten; another one may be in its place.
    if (this.keys.get(name) !== one) return;
    // Below the limit, so that nobody who had watched before the change still counts at its end.
    const recently = performance.now() - 0.9 * this.limit;
    one.users = one.users.filter((since) => since > recently);
    if (one.users.length === 0) {
      this.keys.delete(name);
      one.end();
    } else if (one.invalidated === undefined) {
      one.invalidated = new Promise((resolve) => {
        const timer = setTimeout(() => {
          one.end();
          this.invalidate(one);
        }, this.limit).unref();
        one.end = () => {
          clearTimeout(timer);
          one.invalidated = undefined;
          resolve();
        };
      });
    }
  }
}

exports.Watches = Watches;
