'use strict';

// Servers close a connection when its token expires. So a password function or file is polled, and open connections
// send AUTH when the password has changed. The addon does the same for Sentinels (src/sentinel/peer.rs).

const { setTimeout } = require('../clock');
const { IDEMPOTENT, SUBSCRIPTION } = require('../commands/delivery');
const { SENTINEL, loginAs } = require('../connection/native/login');
const { ReplyError } = require('../errors');

/** @typedef {import('./core').Core} Core */
/** @typedef {import('../connection/connection').Connection} Connection */
/** @typedef {import('../connection/native/login').Names} Names */
/** @typedef {(core: Core, names: Names, isPoll: boolean) => Promise<string | undefined>} FetchPassword */

/** A function may call a remote service, while a file is cheap to read. */
const FUNCTION_POLL_INTERVAL_MS = 10_000;
const FILE_POLL_INTERVAL_MS = 1000;
/** On an auxiliary connection, AUTH waits behind a blocking command, which may have no timeout. */
const NO_DEADLINE_MS = 2 ** 31 - 1;

/** For each client, the passwords that are being polled. @type {WeakMap<Core, Set<Names>>} */
const polled = new WeakMap();
/** The password that a connection is authenticated with; null if unknown. @type {WeakMap<Connection, string | null>} */
const inUse = new WeakMap();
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
  if (typeof options[names.password] !== 'function') return 0;
  const isFile = options.origins?.[names.password]?.endsWith('_FILE');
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
    const interval = core.status === 'end' ? 0 : intervalOf(core, names);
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
  const login = loginAs(core.options, names, password);
  const args = login.username === undefined ? ['auth', password] : ['auth', login.username, password];
  const isConnected = core.status === 'ready' || core.status === 'monitoring';
  for (const connection of core.connections) {
    if (names === SENTINEL) {
      connection.native.setLogin(true, login);
    } else if (isConnected && inUse.has(connection) && !awaitingReply.has(connection)) {
      if (inUse.get(connection) !== password) void authenticate(core, connection, args, password);
    }
  }
}

/**
 * A rejected AUTH leaves the connection as it was, and is repeated at the next poll.
 * @param {Core} core
 * @param {Connection} connection
 * @param {string[]} args
 * @param {string} password
 */
async function authenticate(core, connection, args, password) {
  const isMain = connection === core.connection;
  const send = () =>
    connection.requestInternal('auth', args, IDEMPOTENT, isMain ? core.deadline : NO_DEADLINE_MS);
  awaitingReply.add(connection);
  try {
    await (isMain && core.options.protocol === 2 ? outsideSubscriberMode(core, send) : send());
    inUse.set(connection, password);
    hasWarned.delete(core);
  } catch (error) {
    // After any other error the connection is gone, and the next one logs in by itself.
    if (!(error instanceof ReplyError) || hasWarned.has(core)) return;
    hasWarned.add(core);
    // Only the code is quoted, because the rest of the reply may contain the password.
    const { code = '' } = error;
    const reason = /^[A-Z]+$/.test(code) && !password.includes(code) ? ` (${code})` : '';
    core.warn(
      'REDIS_REAUTH_FAILED',
      `the server rejected the new password${reason}; open connections keep their credentials, and AUTH is retried`
    );
  } finally {
    awaitingReply.delete(connection);
  }
}

/**
 * RESP2 does not allow AUTH on a connection with subscriptions. They are ended and renewed around it in one write,
 * which Redis executes without serving a publisher in between.
 * @param {Core} core
 * @param {() => Promise<unknown>} send
 */
function outsideSubscriberMode(core, send) {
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
      if (channels.length === 1) core.emitError(error);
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
  return reply;
}

module.exports = { watchPassword };
