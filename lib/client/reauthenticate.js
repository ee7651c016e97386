'use strict';

// Servers close a connection when its token expires. So a password function or file is polled, and open connections
// send AUTH when the password has changed. The addon does the same for Sentinels (src/sentinel/peer.rs).

const { performance, setTimeout } = require('../clock');
const { IDEMPOTENT, KEYLESS, RENEWS_LOGIN, SUBSCRIPTION } = require('../commands/delivery');
const { NODE, SENTINEL, loginAs } = require('../connection/native/login');
const { ReplyError } = require('../errors');
const { readsFile } = require('../options/environment/password');

/** @typedef {import('./core').Core} Core */
/** @typedef {import('../connection/connection').Connection} Connection */
/** @typedef {import('../connection/native/login').Names} Names */
/** @typedef {(core: Core, names: Names, isPoll: boolean) => Promise<string | undefined>} FetchPassword */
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

/** For each client, the passwords that are being polled. @type {WeakMap<Core, Set<Names>>} */
const polled = new WeakMap();
/** The password that a connection is authenticated with; null if unknown. @type {WeakMap<Connection, string | null>} */
const inUse = new WeakMap();
/** The newest password for data nodes. @type {WeakMap<Core, string>} */
const newest = new WeakMap();
/** The password that was last rejected on a connection. @type {WeakMap<Connection, Rejection>} */
const rejections = new WeakMap();
/** Connections that wait for the reply to AUTH. @type {WeakSet<Connection>} */
const awaitingReply = new WeakSet();
/** Clients that have warned since their last successful AUTH. @type {WeakSet<Core>} */
const hasWarned = new WeakSet();

/**
 * Notes that a connection has fetched the password for a login, and starts to poll for changes.
 * @param {Core} core
 * @param {Connection} connection
 * @param {Names} names
 * @param {string | undefined} password
 * @param {FetchPassword} fetchPassword
 */
function watchPassword(core, connection, names, password, fetchPassword) {
  if (names !== SENTINEL && password !== undefined) {
    newest.set(core, password);
    // A later login may be that of a short-lived check, while the connection itself keeps the old password.
    const isCertain = !inUse.has(connection) || inUse.get(connection) === password;
    inUse.set(connection, isCertain ? password : null);
  }
  const running = polled.get(core) ?? new Set();
  polled.set(core, running);
  if (running.has(names) || intervalOf(core, names) === 0) return;
  running.add(names);
  schedulePoll(new WeakRef(core), intervalOf(core, names), names, fetchPassword);
}

/** @param {Core} core @param {Names} names @returns {number} 0 if the password is not polled */
function intervalOf({ options }, names) {
  const password = options[names.password];
  if (typeof password !== 'function') return 0;
  const isFile = readsFile(password);
  return options.passwordRefreshInterval ?? (isFile ? FILE_POLL_INTERVAL_MS : FUNCTION_POLL_INTERVAL_MS);
}

/**
 * The timer keeps neither the process nor a closed client alive.
 * @param {WeakRef<Core>} reference
 * @param {number} delay
 * @param {Names} names
 * @param {FetchPassword} fetchPassword
 */
function schedulePoll(reference, delay, names, fetchPassword) {
  const poll = async () => {
    const core = reference.deref();
    if (!core) return;
    const interval = core.lifecycle.status === 'end' ? 0 : intervalOf(core, names);
    if (interval === 0) {
      polled.get(core)?.delete(names);
      return;
    }
    // This comes first, because the function may never return.
    schedulePoll(reference, interval, names, fetchPassword);
    const password = await fetchPassword(core, names, true);
    if (password !== undefined && intervalOf(core, names) > 0) applyPassword(core, names, password);
  };
  setTimeout(poll, delay).unref();
}

/** @param {Core} core @param {Names} names @param {string} password */
function applyPassword(core, names, password) {
  if (names !== SENTINEL) newest.set(core, password);
  for (const connection of core.router.all) {
    if (names === SENTINEL) connection.native.setLogin(true, loginAs(core.options, names, password));
    else if (needsAuth(core, connection, password)) void authenticate(core, connection, password);
  }
}

/** @param {Core} core @param {Connection} connection @param {string} password */
function needsAuth({ status }, connection, password) {
  if (status !== 'ready' && status !== 'monitoring') return false;
  const rejection = rejections.get(connection);
  if (rejection?.password === password && performance.now() < rejection.retryAt) return false;
  return inUse.has(connection) && inUse.get(connection) !== password && !awaitingReply.has(connection);
}

/**
 * @param {Core} core
 * @param {Connection} connection
 * @param {string} password
 */
async function authenticate(core, connection, password) {
  const { username } = loginAs(core.options, NODE, password);
  const args = username === undefined ? ['auth', password] : ['auth', username, password];
  const send = () =>
    connection.requestInternal('auth', args, IDEMPOTENT | KEYLESS | RENEWS_LOGIN, NO_DEADLINE_MS);
  const mayBeSubscriber = connection === core.router.main && core.router.usesResp2;
  awaitingReply.add(connection);
  try {
    await (mayBeSubscriber ? outsideSubscriberMode(core, args, send) : send());
    inUse.set(connection, password);
    rejections.delete(connection);
    hasWarned.delete(core);
  } catch (error) {
    // After any other error the connection is gone, and the next one logs in by itself.
    if (!(error instanceof ReplyError)) return;
    if (newest.get(core) === password) handleRejection(core, connection, password, error);
  } finally {
    awaitingReply.delete(connection);
  }
  // The password may have changed again while AUTH waited behind a blocking command.
  const current = newest.get(core) ?? password;
  if (current !== password && needsAuth(core, connection, current))
    await authenticate(core, connection, current);
}

/**
 * A rejected AUTH leaves the connection as it was. It is repeated at growing intervals, because the server may not
 * know the password yet.
 * @param {Core} core
 * @param {Connection} connection
 * @param {string} password
 * @param {{code?: string}} error
 */
function handleRejection(core, connection, password, { code = '' }) {
  const last = rejections.get(connection);
  const delay = Math.min(
    last?.password === password ? last.delay * 2 : intervalOf(core, NODE),
    MAX_RETRY_DELAY_MS
  );
  rejections.set(connection, { password, delay, retryAt: performance.now() + delay });
  if (hasWarned.has(core)) return;
  hasWarned.add(core);
  // Only the code is quoted, because the rest of the reply may contain the password.
  const reason = /^[A-Z]+$/.test(code) && !password.includes(code) ? ` (${code})` : '';
  core.events.warn(
    'REDIS_REAUTH_FAILED',
    `the server rejected the new password${reason}; open connections keep their credentials, and AUTH is retried`
  );
}

/**
 * RESP2 does not allow AUTH on a connection with subscriptions. They are ended and renewed around it in one write,
 * which Redis executes without serving a publisher in between, if it reads all of it at once.
 * @param {Core} core
 * @param {string[]} auth the command that `send` sends
 * @param {() => Promise<unknown>} send
 */
function outsideSubscriberMode(core, auth, send) {
  const { connection, deadline } = core;
  /** @param {string} name @param {import('../connection/encode').Argument[]} channels */
  const request = (name, channels) =>
    connection.requestInternal(
      name,
      [name, ...channels],
      IDEMPOTENT | SUBSCRIPTION,
      deadline,
      channels.length
    );
  /** @param {string} kind @param {import('../connection/encode').Argument[]} channels */
  const resubscribe = (kind, channels) =>
    request(kind, channels).catch((error) => {
      if (!(error instanceof ReplyError)) return;
      // One channel that the ACL denies fails the command for all.
      if (channels.length === 1) core.events.emitError(error);
      else for (const channel of channels) void resubscribe(kind, [channel]);
    });
  const subscriptions = Object.entries(core.subscriber.desired).filter(([, channels]) => channels.size > 0);
  if (subscriptions.length === 0) return send();
  connection.batch.flush();
  for (const [kind, channels] of subscriptions) {
    // If this fails, so does AUTH, which reports it.
    request(kind.replace('subscribe', 'unsubscribe'), [...channels.values()]).catch(() => undefined);
  }
  const reply = send();
  for (const [kind, channels] of subscriptions) {
    void resubscribe(kind, [...channels.values()]);
  }
  connection.batch.flush();
  const names = subscriptions.flatMap(([kind, channels]) => [kind, ...channels.values()]);
  if (sizeOf(auth) + 2 * sizeOf(names) > SEGMENT_BYTES) {
    core.events.warn(
      'REDIS_MESSAGES_MISSED',
      'messages may have been missed: to send a new password, RESP2 had to renew the subscriptions, ' +
        'which did not fit into one packet; protocol: 3 avoids that'
    );
  }
  return reply;
}

/** @param {import('../connection/encode').Argument[]} args @returns {number} their approximate size in RESP */
const sizeOf = (args) =>
  args.reduce(
    (/** @type {number} */ sum, arg) =>
      sum + Buffer.byteLength(/** @type {string | Buffer} */ (arg)) + FRAMING_BYTES,
    0
  );

module.exports = { watchPassword };
