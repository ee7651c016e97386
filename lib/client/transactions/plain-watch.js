'use strict';

// WATCH with `sharedWatch: false`, in place of `shared-watch/`. The commands are sent as they are, so any caller's
// `exec()` or `unwatch()` ends all watches.
//
//   watch('k')                    WATCH k
//   multi().set('k', 1).exec()    MULTI, SET k 1, EXEC

const { IDEMPOTENT, KEYLESS, UNWATCH, USER_TIMEOUT, WATCH, withRetry } = require('../../commands/delivery');
const { ReplyError } = require('../../errors');
const { conflictReplies } = require('./conflict-replies');

/** @typedef {import('../../connection/encode').Argument} Argument */
/**
 * The WATCH commands up to the next transaction or UNWATCH.
 * @typedef {object} Watch
 * @property {number} commands their number, without those that are known to have had no effect
 * @property {'open' | 'lost' | 'ending' | 'failed' | 'ended'} state
 *   `open`: the watch protects the next transaction.
 *   `lost`: the next transaction must return null, because it will use another `Connection`.
 *   `ending`: the transaction has no result yet.
 *   `failed`: the watch is over for the application, but the server or the addon may still have it.
 *   `ended`: nothing is watched.
 */

/**
 * WATCH with `sharedWatch: false`. As in ioredis, commands are sent as they are, and the watch belongs to the
 * connection.
 *
 * If a socket is lost or replaced, the addon answers the next transaction with null (src/dispatcher/watched_keys.rs).
 * Such a transaction does not reach the server, nor does one that expires in the queue. So UNWATCH takes its place,
 * before the next WATCH or transaction.
 */
class PlainWatch {
  #sink;
  /** @type {Watch} */
  #watch = { commands: 0, state: 'ended' };

  /** @param {() => import('../routing/sinks').CommandSink} sink returns the current destination of commands */
  constructor(sink) {
    this.#sink = sink;
  }

  /** While keys may be watched, commands must stay on the same connection. */
  get isActive() {
    return this.#watch.state !== 'ended';
  }

  /** Makes the next transaction return null if keys are watched, because it will be sent on another connection. */
  lose() {
    if (this.#watch.state === 'open') this.#watch.state = 'lost';
  }

  /** The client has closed. After `connect()`, it has another connection. */
  end() {
    this.lose();
  }

  /**
   * @param {Argument[]} keys
   * @param {number} flags the flags for the type of the reply
   * @param {number} deadline
   * @param {import('../../..').Retry} retry
   */
  watch(keys, flags, deadline, retry) {
    if (this.#watch.state === 'failed') this.#sendUnwatch(flags, deadline).catch(() => undefined);
    const watchFlags = withRetry(WATCH | IDEMPOTENT | flags, retry);
    const reply = this.#sink().request('watch', ['watch', ...keys], watchFlags, deadline);

    if (!isOpen(this.#watch)) this.#watch = { commands: 0, state: 'open' };
    const watch = this.#watch;
    watch.commands++;

    return reply.catch((error) => {
      const hadNoEffect = error instanceof ReplyError || error.executed === 'no';
      if (hadNoEffect && --watch.commands === 0 && isOpen(watch)) watch.state = 'failed';
      throw error;
    });
  }

  /**
   * @param {number} flags the flags for the type of the reply
   * @param {number} deadline
   */
  unwatch(flags, deadline) {
    const reply = this.#sink().request('unwatch', ['unwatch'], IDEMPOTENT | UNWATCH | flags, deadline);
    this.#watch = { commands: 0, state: 'ended' };
    return reply;
  }

  /**
   * @param {import('../../types').Transaction} transaction
   * @returns {Promise<any[]>} the replies; the last one is null if a key has changed
   */
  execute({ commands, flags, deadline }) {
    const group = { name: 'exec', commands, flags, timeout: deadline };
    const watch = this.#watch;
    const { state } = watch;
    if (state === 'ended' || state === 'ending') return this.#sink().requestGroup(group);

    if (state === 'failed') this.#sendUnwatch(flags, deadline).catch(() => undefined);
    const reply =
      state === 'lost'
        ? this.#sendUnwatch(flags, deadline).then(() => conflictReplies(commands, flags))
        : this.#sink().requestGroup(group);
    watch.state = 'ending';

    return reply.then(
      (replies) => {
        // The addon answers all commands, even MULTI, with null or with the refusal that has held them.
        const [toMulti] = replies;
        watch.state = toMulti === null || toMulti instanceof Error ? 'failed' : 'ended';
        return toMulti === null ? conflictReplies(commands, flags) : replies;
      },
      (error) => {
        // As in ioredis, a transaction that is not allowed in subscriber mode leaves the watch in place.
        watch.state = error.code === 'ERR_REDIS_SUBSCRIBER_MODE' ? state : 'failed';
        throw error;
      }
    );
  }

  /**
   * Sends UNWATCH as a group, so that an inline transaction does not collect it.
   * @param {number} flags of the command for which it is sent
   * @param {number} timeout
   */
  #sendUnwatch(flags, timeout) {
    const ownFlags = IDEMPOTENT | UNWATCH | KEYLESS | (flags & USER_TIMEOUT);
    return this.#sink().requestGroup({ name: 'unwatch', commands: [['unwatch']], flags: ownFlags, timeout });
  }
}

/** @type {(watch: Watch) => boolean} whether neither a transaction nor UNWATCH has followed */
const isOpen = ({ state }) => state === 'open' || state === 'lost';

exports.PlainWatch = PlainWatch;
