'use strict';

// Servers close a connection when its token expires. So a password function or file is polled, and open connections
// send AUTH when the password has changed. The addon does the same for Sentinels (src/sentinel/peer.rs).

const { clearTimeout, performance, setTimeout } = require('../../clock');
const { IDEMPOTENT, KEYLESS, RENEWS_LOGIN } = require('../../commands/delivery');
const { NODE, SENTINEL, loginAs } = require('../../connection/native/login');
const { ReplyError } = require('../../errors');
const { readsFile } = require('../../options/environment/password');

/**
 * @typedef {object} ClientParts
 * @property {import('../../types').Options} options
 * @property {import('../events').ClientEvents} events
 * @property {Pick<import('../lifecycle/lifecycle').Lifecycle, 'status' | 'isClosing' | 'isClosedWithoutQuit'>} lifecycle
 * @property {Pick<import('../routing/router').Router, 'main' | 'all' | 'usesResp2'>} router
 * @property {Pick<import('../subscriptions/subscriber').Subscriber, 'isEmpty' | 'suspendFor'>} subscriber
 */
/** @typedef {import('../../connection/connection').Connection} Connection */
/** @typedef {import('../../connection/native/login').Names} Names */
/** @typedef {{password: string, delay: number, retryAt: number}} Rejection */

/** A function may call a remote service, while a file is cheap to read. */
const FUNCTION_POLL_INTERVAL_MS = 10_000;
const FILE_POLL_INTERVAL_MS = 1000;
/** The delay before a rejected password is sent again doubles up to this limit. */
const MAX_RETRY_DELAY_MS = 60_000;
/** AUTH waits behind a blocking command, which may have no timeout. */
const NO_DEADLINE_MS = 2 ** 31 - 1;
/** This much fits into one TCP segment on common networks. A server may read the rest of a longer write later. */
const SEGMENT_BYTES = 1200;
/** RESP adds about this much to each argument. */
const FRAMING_BYTES = 8;

/** Polls the passwords of a client, and keeps its connections authenticated with the newest one. */
class Reauthentication {
  #client;
  #fetchPassword;
  /**
   * The timer for the next poll of each password that is being polled.
   * @type {Map<Names, NodeJS.Timeout>}
   */
  #timers = new Map();
  /**
   * The password that a connection is authenticated with; null if unknown.
   * @type {WeakMap<Connection, string | null>}
   */
  #inUse = new WeakMap();
  /**
   * The newest password for data nodes.
   * @type {string | undefined}
   */
  #newest;
  /**
   * The password that was last rejected on a connection.
   * @type {WeakMap<Connection, Rejection>}
   */
  #rejections = new WeakMap();
  /**
   * The connections that wait for the reply to AUTH.
   * @type {WeakSet<Connection>}
   */
  #awaitingReply = new WeakSet();
  /** A rejection was reported, and no AUTH has succeeded since. */
  #hasWarned = false;

  /**
   * @param {ClientParts} client
   * @param {(names: Names) => Promise<string | undefined>} fetchPassword
   */
  constructor(client, fetchPassword) {
    this.#client = client;
    this.#fetchPassword = fetchPassword;
  }

  /**
   * Notes that a connection has fetched the password for a login, and starts to poll for changes.
   * @param {Connection} connection
   * @param {Names} names
   * @param {string | undefined} password
   */
  watch(connection, names, password) {
    if (names !== SENTINEL && password !== undefined) {
      this.#newest = password;
      // A connection also asks for the password for a short-lived check, and then keeps its old login. So if
      // the password has changed, the one in use is unknown.
      const isCertain = !this.#inUse.has(connection) || this.#inUse.get(connection) === password;
      this.#inUse.set(connection, isCertain ? password : null);
    }
    if (!this.#timers.has(names)) this.#schedulePoll(names);
  }

  /** Cancels the timers, which would keep a closed client in memory. */
  stopPolling() {
    for (const timer of this.#timers.values()) clearTimeout(timer);
    this.#timers.clear();
  }

  /** @param {Names} names @returns {number} 0 if the password is not polled */
  #intervalOf(names) {
    const { lifecycle, options } = this.#client;
    const password = options[names.password];
    if (typeof password !== 'function' || lifecycle.status === 'end' || lifecycle.isClosedWithoutQuit)
      return 0;
    const isFile = readsFile(password);
    return options.passwordRefreshInterval ?? (isFile ? FILE_POLL_INTERVAL_MS : FUNCTION_POLL_INTERVAL_MS);
  }

  /** @param {Names} names */
  #schedulePoll(names) {
    const interval = this.#intervalOf(names);
    if (interval === 0) this.#timers.delete(names);
    else this.#timers.set(names, setTimeout(() => this.#poll(names), interval).unref());
  }

  /** @param {Names} names */
  async #poll(names) {
    // The password function may never return, so the next poll is scheduled first.
    this.#schedulePoll(names);
    if (!this.#timers.has(names)) return;

    const password = await this.#fetchPassword(names);
    if (password !== undefined && this.#intervalOf(names) > 0) this.#applyPassword(names, password);
  }

  /** @param {Names} names @param {string} password */
  #applyPassword(names, password) {
    if (names !== SENTINEL) this.#newest = password;
    for (const connection of this.#client.router.all) {
      if (names === SENTINEL)
        connection.native.setLogin(true, loginAs(this.#client.options, names, password));
      else if (this.#needsAuth(connection, password)) void this.#authenticate(connection, password);
    }
  }

  /** @param {Connection} connection @param {string} password */
  #needsAuth(connection, password) {
    const { status } = this.#client.lifecycle;
    if (status !== 'ready' && status !== 'monitoring') return false;
    const rejection = this.#rejections.get(connection);
    if (rejection?.password === password && performance.now() < rejection.retryAt) return false;
    return (
      this.#inUse.has(connection) &&
      this.#inUse.get(connection) !== password &&
      !this.#awaitingReply.has(connection)
    );
  }

  /**
   * @param {Connection} connection
   * @param {string} password
   */
  async #authenticate(connection, password) {
    const { username } = loginAs(this.#client.options, NODE, password);
    const args = username === undefined ? ['auth', password] : ['auth', username, password];
    const send = () =>
      connection.requestInternal('auth', args, IDEMPOTENT | KEYLESS | RENEWS_LOGIN, NO_DEADLINE_MS);
    const { router } = this.#client;
    const mayBeSubscriber = connection === router.main && router.usesResp2;

    this.#awaitingReply.add(connection);
    try {
      await (mayBeSubscriber ? this.#outsideSubscriberMode(args, send) : send());
      this.#inUse.set(connection, password);
      this.#rejections.delete(connection);
      this.#hasWarned = false;
    } catch (error) {
      if (!(error instanceof ReplyError)) {
        // The outcome is unknown, so the next poll sends AUTH again.
        this.#inUse.set(connection, null);
        return;
      }
      if (this.#newest === password) this.#handleRejection(connection, password, error);
    } finally {
      this.#awaitingReply.delete(connection);
    }

    // The password may have changed again while AUTH waited behind a blocking command.
    const current = this.#newest ?? password;
    if (current !== password && this.#needsAuth(connection, current))
      await this.#authenticate(connection, current);
  }

  /**
   * A rejected AUTH leaves the connection as it was. It is repeated at growing intervals, because the server may not
   * know the password yet.
   * @param {Connection} connection
   * @param {string} password
   * @param {{code?: string}} error
   */
  #handleRejection(connection, password, { code = '' }) {
    const last = this.#rejections.get(connection);
    const delay = Math.min(
      last?.password === password ? last.delay * 2 : this.#intervalOf(NODE),
      MAX_RETRY_DELAY_MS
    );
    this.#rejections.set(connection, { password, delay, retryAt: performance.now() + delay });

    if (this.#hasWarned) return;
    this.#hasWarned = true;
    // Only the code is quoted, because the rest of the reply may contain the password.
    const reason = /^[A-Z]+$/.test(code) && !password.includes(code) ? ` (${code})` : '';
    this.#client.events.warn(
      'REDIS_REAUTH_FAILED',
      `the server rejected the new password${reason}; open connections keep their credentials, and AUTH is retried`
    );
  }

  /**
   * RESP2 does not allow AUTH on a connection with subscriptions. They are ended and renewed around it in one write,
   * which Redis executes without serving a publisher in between, if it reads all of it at once.
   * @param {string[]} auth the command that `send` sends
   * @param {() => Promise<unknown>} send
   */
  #outsideSubscriberMode(auth, send) {
    const { events, subscriber } = this.#client;
    if (subscriber.isEmpty) return send();
    const { reply, names } = subscriber.suspendFor(send);

    // The server may read a longer write in parts, and publish in between.
    if (names.length > 0 && sizeOf(auth) + 2 * sizeOf(names) > SEGMENT_BYTES) {
      events.warn(
        'REDIS_MESSAGES_MISSED',
        'messages may have been missed: to send a new password, RESP2 had to renew the subscriptions, ' +
          'which did not fit into one packet; protocol: 3 avoids that'
      );
    }
    return reply;
  }
}

/** @param {import('../../connection/encode').Argument[]} args @returns {number} their approximate size in RESP */
const sizeOf = (args) =>
  args.reduce(
    (/** @type {number} */ sum, arg) =>
      sum + Buffer.byteLength(/** @type {string | Buffer} */ (arg)) + FRAMING_BYTES,
    0
  );

exports.Reauthentication = Reauthentication;
