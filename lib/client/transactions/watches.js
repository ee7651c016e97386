'use strict';

const { clearTimeout, performance, setTimeout } = require('../../clock');
const {
  IDEMPOTENT,
  INTERRUPTS_WATCH,
  NAMES_KEYS,
  NO_DATA,
  TRANSACTION,
  UNWATCH,
  USER_TIMEOUT,
  WATCH,
  WRITE
} = require('../../commands/delivery');
const { keyPositions } = require('../../commands/key-positions');
const { bytesOf } = require('../../connection/encode');
const { MAX_TIMER_MS, MAX_WATCH_ROUND_TRIP_MS, MIN_WATCH_TIMEOUT_MS } = require('../../connection/durations');
const { ExecResults } = require('./exec-results');
const { WatchClock } = require('./watch-clock');

/** @typedef {import('../../connection/encode').Argument} Argument */
/**
 * @typedef {object} Transaction
 * @property {Argument[][]} commands from MULTI to EXEC
 * @property {number} flags
 * @property {number} deadline
 * @property {boolean} isHelper no WATCH may affect the transaction of a helper function
 */

/** A caller may need this many round trips between WATCH and EXEC. */
const ROUND_TRIPS_BEFORE_EXEC = 10;
/** A watch that a transaction may have consumed is forgotten after this many timeouts. */
const CONSUMED_WATCH_TIMEOUTS = 3;
/**
 * When a key is invalidated, watches older than this fraction of the timeout are dropped. It is below 1, so
 * that every watch from before the invalidation is dropped when the timeout ends.
 */
const STALE_WATCH_FRACTION = 0.9;
/** The server runs commands of other clients while it reads a larger transaction, and no key is watched then. */
const MAX_UNWATCHED_LENGTH = 4096;

/**
 * @param {number} flags of a request
 * @param {number} timeout
 * @returns {import('../../connection/connection').Group} an empty transaction that is held whenever that request
 *   is. It clears the watches of the connection, and its reply tells whether a watched key has changed
 */
const emptyTransaction = (flags, timeout) => ({
  name: 'exec',
  commands: [['multi'], ['exec']],
  flags: TRANSACTION | NO_DATA | (flags & (WRITE | IDEMPOTENT | USER_TIMEOUT)),
  timeout
});

/**
 * @param {number} end a time of `performance.now()`
 * @param {Promise<unknown>} promise
 * @returns {Promise<unknown>} resolves with `promise`, or at that time
 */
const waitUntil = (end, promise) =>
  new Promise((resolve) => {
    const timer = setTimeout(resolve, Math.min(Math.max(0, end - performance.now()), MAX_TIMER_MS));
    promise.then(resolve).then(() => clearTimeout(timer));
  });

/**
 * A key that callers have watched without having sent their transactions yet. Callers cannot be told apart,
 * so only the times of their WATCH commands are recorded.
 */
class WatchedKey {
  /**
   * @param {Argument} key
   * @param {number} since the number of EXEC commands before the first WATCH of the key
   */
  constructor(key, since) {
    this.key = key;
    this.since = since;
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
 *
 * Every command is queued when its caller asks for it, and none is sent twice. So the order of calls is kept,
 * and only a helper's transaction can come between a WATCH and the next transaction of the application.
 *
 * A transaction waits in the addon for the results of the EXEC commands since its WATCH. A later WATCH may pass
 * several, so that reads need not wait. While a transaction waits, each EXEC and UNWATCH is therefore followed by a
 * request to which the addon can add keys (src/dispatcher/watched_keys.rs).
 */
class Watches {
  #sink;
  #deadline;
  #keepAliveUntil;
  /**
   * The watched keys, indexed by their bytes.
   * @type {Map<string, WatchedKey>}
   */
  #keys = new Map();
  /**
   * The number of EXEC commands before the first WATCH since the last transaction of the application, or -1
   * if a key has changed. As in ioredis, that WATCH protects the next transaction, whichever keys it uses.
   * @type {number | undefined}
   */
  #openSince;
  #results = new ExecResults();
  #clock = new WatchClock();
  /**
   * Identifies the last WATCH, unless the server is known to watch no key.
   * @type {object | undefined}
   */
  #serverWatch;
  /**
   * Other callers wait this many milliseconds for a caller that has watched the same key and sends no
   * transaction. It is public so that tests can shorten it.
   */
  timeout = MIN_WATCH_TIMEOUT_MS;

  /**
   * @param {object} client
   * @param {() => import('../routing/sinks').CommandSink} client.sink returns the current destination of commands
   * @param {number} client.deadline the default deadline of a command
   * @param {(promise: Promise<unknown>) => void} client.keepAliveUntil keeps the process alive
   */
  constructor({ sink, deadline, keepAliveUntil }) {
    this.#sink = sink;
    this.#deadline = deadline;
    this.#keepAliveUntil = keepAliveUntil;
  }

  /** Makes the waiting callers conflict, because their transactions will be sent on another connection. */
  lose() {
    this.#markChanged([...this.#keys.values()]);
  }

  /** @param {WatchedKey[]} entries */
  #markChanged(entries) {
    if (entries.length > 0 && this.#openSince !== undefined) this.#openSince = -1;
    for (const entry of entries) this.#invalidate(entry);
  }

  /** While keys are watched, transactions must stay on the same connection. */
  get isActive() {
    return this.#keys.size > 0;
  }

  /**
   * @param {Argument[]} keys
   * @param {number} flags the flags for the type of the reply
   * @param {number} deadline
   */
  async watch(keys, flags, deadline) {
    const start = performance.now();
    const names = keys.map(bytesOf);
    const since = this.#results.beforeNextWatch;
    const watched = names.map((name, i) => {
      const entry = this.#keys.get(name) ?? new WatchedKey(keys[i], since);
      this.#keys.set(name, entry);
      entry.watchTimes.push(this.#clock.now());
      entry.keyGroup = names.join();
      entry.maybeConsumed = false;
      return entry;
    });
    this.#openSince ??= since;
    this.#serverWatch = {};
    try {
      const request = this.#sink().request('watch', ['watch', ...keys], WATCH | NAMES_KEYS | flags, deadline);
      this.#clock.observe(request);
      const reply = await request;
      const roundTrip = Math.min(performance.now() - start, MAX_WATCH_ROUND_TRIP_MS);
      this.timeout = Math.max(MIN_WATCH_TIMEOUT_MS, ROUND_TRIPS_BEFORE_EXEC * roundTrip);
      return reply;
    } catch (error) {
      for (const entry of watched) this.#releaseWatch(entry);
      throw error;
    }
  }

  /**
   * @param {number} flags the flags for the type of the reply
   * @param {number} deadline
   */
  unwatch(flags, deadline) {
    const sink = this.#sink();
    // A WATCH that passes this command must not lose a change.
    const check = this.#results.isAwaited && sink.requestGroup(emptyTransaction(IDEMPOTENT, this.#deadline));
    const unwatchFlags = IDEMPOTENT | UNWATCH | (check ? INTERRUPTS_WATCH : 0) | flags;
    const reply = sink.request('unwatch', ['unwatch'], unwatchFlags, deadline);
    const open = [...this.#keys.values()].filter(({ maybeConsumed }) => !maybeConsumed);
    // UNWATCH can be attributed to a caller only if all callers have watched the same keys.
    if (open.every(({ keyGroup }) => keyGroup === open[0].keyGroup))
      for (const entry of open) this.#releaseWatch(entry);
    this.#openSince = undefined;
    this.#serverWatch = undefined;
    if (check) this.#restoreAfter(check);
    else this.#rewatch().isWatched.then((isWatched) => isWatched || this.lose());
    return reply;
  }

  /**
   * @param {Transaction} transaction
   * @returns {Promise<any[]>} the replies; the last one is null if a key has changed
   */
  execute(transaction) {
    const { commands, flags, deadline, isHelper } = transaction;
    if (!this.#serverWatch && !this.isActive && (isHelper || this.#openSince === undefined))
      return this.#sink().requestGroup({ name: 'exec', commands, flags, timeout: deadline });
    // A watch expires some time after a transaction that would have cleared it in ioredis.
    const recently = this.#clock.now() - CONSUMED_WATCH_TIMEOUTS * this.timeout;
    for (const [name, { maybeConsumed, invalidated, watchTimes }] of this.#keys)
      if (maybeConsumed && !invalidated && watchTimes[watchTimes.length - 1] < recently)
        this.#keys.delete(name);
    const used = this.#watchedKeysOf(commands);
    const isConditional = !isHelper && (used.length > 0 || this.#openSince !== undefined);
    const replies = isConditional
      ? this.#sendConditional(transaction, used)
      : this.#sendPlain(transaction, used);
    if (!isHelper) for (const entry of this.#keys.values()) entry.maybeConsumed = true;
    return replies;
  }

  /**
   * Sends a transaction that no WATCH may abort. An empty one before it takes the result of the watches.
   * @param {Transaction} transaction
   * @param {WatchedKey[]} used the watched keys that the transaction may change while they are not watched
   */
  #sendPlain({ commands, flags, deadline }, used) {
    const sink = this.#sink();
    const check = sink.requestGroup(emptyTransaction(flags, deadline));
    // The addon reports a conflict without sending the empty transaction if it doubts the watches.
    this.#clearServerWatch(INTERRUPTS_WATCH);
    const replies = sink.requestGroup({
      name: 'exec',
      commands,
      flags: flags | INTERRUPTS_WATCH,
      timeout: deadline
    });
    const length = commands.flat().reduce((sum, argument) => sum + argument.length, 0);
    this.#markChanged(length > MAX_UNWATCHED_LENGTH ? [...this.#keys.values()] : used);
    this.#restoreAfter(check);
    return replies;
  }

  /**
   * Sends a transaction that depends on watched keys. If one of them has changed before an earlier EXEC, the
   * transaction is sent without its commands.
   * @param {Transaction} transaction
   * @param {WatchedKey[]} used the watched keys that the transaction uses
   * @returns {Promise<any[]>}
   */
  async #sendConditional({ commands, flags, deadline }, used) {
    const end = performance.now() + deadline;
    const since = used.reduce((first, entry) => Math.min(first, entry.since), this.#openSince ?? Infinity);
    const isUnchanged = used.every(({ invalidated }) => !invalidated) && this.#results.areUnchanged(since);
    this.#openSince = undefined;
    const condition = typeof isUnchanged === 'boolean' ? undefined : isUnchanged;
    // The transaction is sent first, because the sink may change to another connection once nothing is
    // watched.
    const reply = this.#sink().requestGroup(
      isUnchanged
        ? { name: 'exec', commands, flags, timeout: deadline, condition }
        : emptyTransaction(flags, deadline)
    );
    for (const entry of used) this.#releaseWatch(entry);
    this.#restoreAfter(reply);
    const replies = await reply;
    if (replies.at(-1) !== null && (condition?.isMet ?? isUnchanged)) return replies;
    // The conflict is reported only when all callers that read the old value have sent their transactions.
    // Otherwise this caller's next attempt could not be distinguished from theirs.
    const invalidations = Promise.all(used.map((entry) => entry.invalidated));
    const othersHaveSent = flags & USER_TIMEOUT ? waitUntil(end, invalidations) : invalidations;
    this.#keepAliveUntil(othersHaveSent);
    await othersHaveSent;
    return [null];
  }

  /**
   * Watches the remaining keys again after an EXEC, and invalidates them unless both succeed. The server does
   * not report which key has changed.
   * @param {Promise<any[]>} reply
   */
  #restoreAfter(reply) {
    const serverWatch = this.#serverWatch;
    const { others, isWatched } = this.#rewatch();
    const isOnlyForLaterKeys = others.length === 0 && this.#results.isAwaited;
    this.#clock.observe(reply);
    const isUnchanged = reply.then(
      (replies) => Array.isArray(replies.at(-1)) && isWatched,
      () => false
    );
    this.#results.add(isUnchanged, (result) => {
      // Only this reply proves that the server has run the EXEC.
      if (result && this.#serverWatch === serverWatch) this.#serverWatch = undefined;
      if (!result || isOnlyForLaterKeys) this.#giveUp(others);
    });
  }

  /**
   * Invalidates keys that may have changed. They must not abort new transactions, so the server stops watching
   * them, unless it watches other keys too.
   * @param {WatchedKey[]} entries
   */
  #giveUp(entries) {
    for (const entry of entries) this.#invalidate(entry);
    const isNeeded = this.#openSince !== undefined || [...this.#keys.values()].some((it) => !it.invalidated);
    if (this.#serverWatch && !isNeeded && !this.#results.isAwaited) this.#clearServerWatch();
  }

  #clearServerWatch(flags = 0) {
    this.#serverWatch = undefined;
    this.#send(['unwatch'], IDEMPOTENT | UNWATCH | flags);
  }

  /**
   * Sends WATCH for the keys that callers still need.
   * @returns {{others: WatchedKey[], isWatched: Promise<boolean>}}
   */
  #rewatch() {
    const others = [...this.#keys.values()].filter(({ invalidated }) => invalidated === undefined);
    const keys = others.map(({ key }) => key);
    if (keys.length === 0 && !this.#results.isAwaited) return { others, isWatched: Promise.resolve(true) };
    this.#serverWatch = {};
    // WATCH needs a key. UNWATCH has no effect here, and the addon replaces it if it adds keys.
    const isWatched = this.#send(
      keys.length > 0 ? ['watch', ...keys] : ['unwatch'],
      WATCH | INTERRUPTS_WATCH
    );
    return { others, isWatched };
  }

  /**
   * @param {[string, ...Argument[]]} command
   * @param {number} flags
   * @returns {Promise<boolean>} whether the command has succeeded
   */
  #send(command, flags) {
    // The command is sent as a group, so that an inline transaction does not collect it.
    const group = { name: command[0], commands: [command], flags, timeout: this.#deadline };
    return this.#sink()
      .requestGroup(group)
      .then(
        () => true,
        () => false
      );
  }

  /**
   * @param {Argument[][]} commands
   * @returns {WatchedKey[]}
   */
  #watchedKeysOf(commands) {
    const names = new Set(
      commands.flatMap((args) =>
        keyPositions(String(args[0]).toLowerCase(), args).map((at) => bytesOf(args[at]))
      )
    );
    return [...names].flatMap((name) => this.#keys.get(name) ?? []);
  }

  /**
   * Removes one watch, because its caller has sent a transaction with the key or no longer needs it.
   * @param {WatchedKey} entry
   */
  #releaseWatch(entry) {
    entry.watchTimes.shift();
    this.#invalidate(entry);
  }

  /**
   * Records that the key may have changed since its remaining callers read it.
   * @param {WatchedKey} entry
   */
  #invalidate(entry) {
    const name = bytesOf(entry.key);
    // The entry has expired, and a new one may have replaced it.
    if (this.#keys.get(name) !== entry) return;
    const recently = this.#clock.now() - STALE_WATCH_FRACTION * this.timeout;
    entry.watchTimes = entry.watchTimes.filter((since) => since > recently);
    if (entry.watchTimes.length === 0) {
      this.#keys.delete(name);
      entry.endInvalidation();
    } else if (entry.invalidated === undefined) {
      entry.invalidated = new Promise((resolve) => {
        const cancel = this.#clock.setTimeout(() => {
          entry.endInvalidation();
          this.#invalidate(entry);
        }, this.timeout);
        entry.endInvalidation = () => {
          cancel();
          entry.invalidated = undefined;
          resolve();
        };
      });
    }
  }
}

exports.Watches = Watches;
