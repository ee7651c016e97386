'use strict';

const { IDEMPOTENT, SUBSCRIPTION } = require('../../commands/delivery');
const { performance } = require('../../clock');
const { RedisError, ReplyError } = require('../../errors');
const { bytesOf } = require('../../connection/encode');

/** @typedef {import('../../connection/encode').Argument} Argument */

const UNSUBSCRIBE_COMMANDS = {
  subscribe: 'unsubscribe',
  psubscribe: 'punsubscribe',
  ssubscribe: 'sunsubscribe'
};
/** @typedef {keyof typeof UNSUBSCRIBE_COMMANDS} Kind */
const KINDS = /** @type {Kind[]} */ (Object.keys(UNSUBSCRIBE_COMMANDS));

/** The types of push message that carry a published message. */
const MESSAGE = /^[ps]?message$/;

/** @param {unknown} part is null in the invalidation of all keys */
const toMessageText = (part) => String(part ?? '');

/** The subscriptions of a client. They are restored on each new connection. */
class Subscriber {
  #options;
  #deadline;
  #events;
  #router;
  #onCountChange;
  /**
   * The application's subscriptions, indexed by the bytes of the channel or pattern.
   * @type {Record<Kind, Map<string, Argument>>}
   */
  #desired = { subscribe: new Map(), psubscribe: new Map(), ssubscribe: new Map() };
  /**
   * The counts that the server has reported. It counts channels and patterns together, and shard channels
   * separately.
   */
  #counts = { shared: 0, sharded: 0 };
  /**
   * The time and reason of a lost connection, until the subscriptions are restored. It is null if the
   * application has closed the connection.
   * @type {{at: number, reason: string} | null | undefined}
   */
  #loss;

  /**
   * @param {object} client
   * @param {import('../../types').Options} client.options
   * @param {number} client.deadline the default deadline of a command
   * @param {import('../events').ClientEvents} client.events
   * @param {Pick<import('../routing/router').Router, 'main' | 'usesResp2'>} client.router
   * @param {() => void} onCountChange
   */
  constructor({ options, deadline, events, router }, onCountChange) {
    this.#options = options;
    this.#deadline = deadline;
    this.#events = events;
    this.#router = router;
    this.#onCountChange = onCountChange;
  }

  /** In RESP2, a connection with subscriptions accepts no other commands. */
  get isSubscriberMode() {
    return this.size > 0 && this.#router.usesResp2;
  }

  get size() {
    return this.#counts.shared + this.#counts.sharded;
  }

  /** @param {Argument} channel */
  hasChannel(channel) {
    return this.#desired.subscribe.has(bytesOf(channel));
  }

  /** @returns {Array<[Kind, Argument[]]>} the application's subscriptions, for each kind that it uses */
  list() {
    const kinds = KINDS.filter((kind) => this.#desired[kind].size > 0);
    return kinds.map((kind) => [kind, [...this.#desired[kind].values()]]);
  }

  /**
   * @param {string} name
   * @param {Argument[]} args the command name, followed by its arguments
   * @param {number} deadline
   * @param {number} [flags] additional request flags
   * @returns {Promise<number | string>} the number of subscriptions that the server reports
   */
  async run(name, args, deadline, flags = 0) {
    const kind = KINDS.find((one) => UNSUBSCRIBE_COMMANDS[one] === name);
    if (kind === undefined) return this.#subscribe(/** @type {Kind} */ (name), args, deadline, flags);
    const desired = this.#desired[kind];
    const channels = args.length > 1 ? args.slice(1) : [...desired.values()];
    // The connection may be lost before the reply. The channels are removed first, so that they are not
    // restored.
    const ended = channels.filter((channel) => desired.delete(bytesOf(channel)));
    if (ended.length > 0) return this.#send(name, ended, deadline, flags);
    return this.#options.stringNumbers ? String(this.size) : this.size;
  }

  /**
   * @param {Kind} kind
   * @param {Argument[]} args
   * @param {number} deadline
   * @param {number} flags
   */
  async #subscribe(kind, [, ...channels], deadline, flags) {
    const desired = this.#desired[kind];
    const added = channels.filter((channel) => !desired.has(bytesOf(channel)));
    for (const channel of added) desired.set(bytesOf(channel), channel);
    try {
      return await this.#send(kind, channels, deadline, flags);
    } catch (error) {
      for (const channel of added) desired.delete(bytesOf(channel));
      throw error;
    }
  }

  /**
   * @param {string} name
   * @param {Argument[]} channels
   * @param {number} deadline
   * @param {number} [moreFlags]
   * @returns {Promise<number>}
   */
  #send(name, channels, deadline, moreFlags = 0) {
    const counts = this.#counts;
    const flags = IDEMPOTENT | SUBSCRIPTION | moreFlags;

    // The server confirms each channel separately. The last confirmation has the final count.
    const read = (/** @type {unknown} */ reply) => {
      if (!Array.isArray(reply)) {
        throw new RedisError(`the server did not confirm ${name.toUpperCase()}`, 'ERR_REDIS_PROTOCOL');
      }
      const [, , count] = reply;
      const isSharded = name === 'ssubscribe' || name === 'sunsubscribe';
      counts[isSharded ? 'sharded' : 'shared'] = Number(count);
      this.#onCountChange();
      return count;
    };

    const connection = this.#router.main;
    const reply = connection.request(name, [name, ...channels], flags, deadline, channels.length, read);
    // Messages that are published before the end of the tick would be missed, so the command is sent at once.
    connection.batch.flush();
    return reply;
  }

  /**
   * Records that the connection is lost.
   * @param {string} reason
   */
  lost(reason) {
    if (this.size === 0) return;
    if (this.#options.autoResubscribe !== false) {
      this.#loss ??= { at: performance.now(), reason };
      return;
    }
    for (const kind of KINDS) this.#desired[kind].clear();
    this.#counts = { shared: 0, sharded: 0 };
    this.#onCountChange();
  }

  /**
   * Suppresses the warning about missed messages, because the application has closed the connection itself.
   */
  closedByApplication() {
    this.#loss = null;
  }

  /** Corrects the counts for a new connection. An `unsubscribe()` that has failed has not updated them. */
  #forgetUnsubscribed() {
    const counts = this.#counts;
    const desired = this.#desired;
    if (desired.subscribe.size + desired.psubscribe.size === 0) counts.shared = 0;
    if (desired.ssubscribe.size === 0) counts.sharded = 0;
    this.#onCountChange();
  }

  /** Restores the subscriptions on a new connection. */
  async connected() {
    if (this.size === 0) return;
    // In a failover, a connection may be replaced without a notice that the old one was lost.
    if (this.#loss === undefined) this.lost('the client switched to another server');
    this.#forgetUnsubscribed();

    const loss = this.#loss;
    let restored = 0;
    let failed = 0;
    const resubscribe = async (/** @type {Kind} */ kind, /** @type {Argument[]} */ channels) => {
      try {
        await this.#send(kind, channels, this.#deadline);
        restored += channels.length;
      } catch (error) {
        // One forbidden channel fails the whole command, so the channels are tried one by one.
        if (error instanceof ReplyError && channels.length > 1) {
          await Promise.all(channels.map((channel) => resubscribe(kind, [channel])));
          return;
        }
        failed++;
        this.#events.emitError(error);
      }
    };
    await Promise.all(this.list().map(([kind, channels]) => resubscribe(kind, channels)));

    if (this.#loss !== loss) return;
    this.#loss = undefined;
    if (!loss) return;

    this.#events.warn(
      'REDIS_MESSAGES_MISSED',
      `messages may have been missed: the connection was lost (${loss.reason}) ` +
        `for ${Math.round(performance.now() - loss.at)} ms; ` +
        `${restored} of ${restored + failed} subscriptions were restored`
    );
  }

  /**
   * @param {any} frame a push message from the server
   * @returns {boolean} whether it was a published message
   */
  deliver(frame) {
    const event = String(frame[0]);
    if (!MESSAGE.test(event)) return false;
    const rest = frame.slice(1);
    // As in ioredis, the pattern is a string in both events.
    const raw = event === 'pmessage' ? [String(rest[0]), ...rest.slice(1)] : rest;
    if (this.#events.hasListeners(event)) this.#events.emit(event, ...rest.map(toMessageText));
    if (this.#events.hasListeners(`${event}Buffer`)) this.#events.emit(`${event}Buffer`, ...raw);
    return true;
  }
}

exports.Subscriber = Subscriber;
