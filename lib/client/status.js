'use strict';

const { channel } = require('node:diagnostics_channel');
const { nextTick } = require('../clock');
const { ConnectionError } = require('../errors');
const { handleNativeRequest } = require('./native-callbacks');
const { IDEMPOTENT, NO_RETRY } = require('../commands/delivery');
const { restoreTracking } = require('./connection-state');
const { defaultRetryDelay, retryDelay } = require('../options/retry-strategy');

/** @typedef {import('./core').Core} Client */
/** @typedef {import('../types').Notice} Notice */

/** Publishes `{client, report}` to observers of the whole process. */
const failovers = channel('jambonz:redis-native:failover');

/**
 * Turns notices of the native half into the status and the events of ioredis.
 * @param {Client} client
 * @param {Notice} notice
 */
function handleNotice(client, notice) {
  if (notice.kind === 'error')
    client.lastError = new ConnectionError(notice.message, notice.code, notice.node);
  if (client.closing && !isHandledWhileClosing(client, notice)) return;
  const handle = /** @type {(client: Client, notice: Notice) => void} */ (HANDLERS[notice.kind]);
  handle(client, notice);
}

/** After `disconnect()` only the end is reported. But `quit()` may wait for a connection. @param {Client} client @param {Notice} notice */
function isHandledWhileClosing({ lastError, quitting, status }, { kind }) {
  // The status is set by the call that opens the client, and the event follows.
  if (kind === 'ended' || (kind === 'connecting' && status === 'connecting' && !lastError)) return true;
  return (
    quitting &&
    (kind === 'ready' ? status.endsWith('connecting') : ['retry', 'translate', 'login'].includes(kind))
  );
}

/** @type {{[K in Notice['kind']]: (client: Client, notice: import('../types').NoticeOf<K>) => void}} */
const HANDLERS = {
  connecting(client) {
    client.skipRetryDelay = false;
    setStatus(client, 'connecting');
  },
  ready(client, { message }) {
    if (client.node !== '') client.cursors.connected();
    client.node = message;
    client.scripts.forget();
    if (client.options.connectionName !== client.connection.name) sendConnectionName(client);
    restoreTracking(client);
    client.subscriber.connected();
    client.emit('node', message);
    setStatus(client, 'connect');
    emitReadyAfter(client, ROUND_TRIPS_BEFORE_READY);
  },
  disconnected(client, { message }) {
    client.subscriber.lost(message);
    client.emit('lost', message);
    emitClose(client);
  },
  reconnecting(client, { delay }) {
    // As in ioredis, a failed attempt emits `close`, too.
    if (client.status === 'connecting') emitClose(client);
    setStatus(client, 'reconnecting', delay);
  },
  retry(client, { failures, sentinels = false }) {
    const isReported = !client.closing;
    const delay = client.skipRetryDelay ? 0 : nextRetryDelay(client, failures, sentinels);
    if (delay === undefined) return client.disconnect();
    if (isReported && client.status === 'connecting') emitClose(client);
    if (isReported) setStatus(client, 'reconnecting', delay);
    client.connection.native.retryIn(delay);
  },
  ended(client) {
    client.context?.emitDestroy();
    // After a panic of the native half, the client ends although nobody has closed it.
    client.beginClosing();
    client.auxPool.close();
    // While reconnecting, `close` was already emitted.
    const isTold = client.status === 'reconnecting';
    client.status = 'end';
    if (!isTold) client.emit('close');
    // Without setting the status again: a listener of `close` may have called `connect()`.
    client.emit('end');
  },
  error(client) {
    client.emitError(client.lastError);
  },
  warning(client, { code, message }) {
    client.warn(code, message);
  },
  login: handleNativeRequest,
  translate: handleNativeRequest,
  failover(client, { failover }) {
    client.lastFailover = failover;
    failovers.publish({ client: client.client, report: failover });
    client.emit('failover', failover);
  }
};

/** Between `connect` and `ready`: ioredis tells its name, and then asks for the state of the server. */
const ROUND_TRIPS_BEFORE_READY = 2;

/**
 * BullMQ asks at `ready` whether a job has ended, and listens for its end a moment later. If `ready` came
 * sooner than with ioredis, short jobs would end in between.
 * @param {Client} client
 * @param {number} roundTrips that are left
 */
function emitReadyAfter(client, roundTrips) {
  const { closing, connection, deadline } = client;
  // Replies to commands of the application come after `ready`, also those that wait behind what is delivered now.
  if (roundTrips > 0 && !closing && connection.pending.size === 0 && connection.pushes.isEmpty) {
    const next = () => emitReadyAfter(client, roundTrips - 1);
    connection.requestInternal('ping', ['ping'], IDEMPOTENT | NO_RETRY, deadline, 1, next).catch(next);
    return;
  }
  // In a turn of its own, so that code that awaits `connect` can listen for it, and code that awaits `ready` goes on first.
  connection.pushes.unshift(() => {
    if (client.status === 'connect' && (client.quitting || !client.closing)) setStatus(client, 'ready');
    connection.pushes.pause();
  });
}

/** Another name was assigned to the options. As in the handshake, a server may refuse it. @param {Client} client */
function sendConnectionName({ connection, deadline, options }) {
  const args = ['client', 'setname', String(options.connectionName ?? '')];
  connection.requestInternal('client', args, 0, deadline).catch(() => undefined);
}

/**
 * The delay before the next attempt, by the application's strategy.
 * @param {Client} client
 * @param {number} failures
 * @param {boolean} bySentinels
 */
function nextRetryDelay(client, failures, bySentinels) {
  try {
    return retryDelay(client.options, failures, bySentinels);
  } catch (error) {
    client.emitError(error);
    return defaultRetryDelay(client.options, failures);
  }
}

/**
 * A client that was never used has no connection to close, and can connect again at once.
 * @param {Client} client
 */
function endUnused(client) {
  client.connection.markEnded();
  client.status = 'end';
  nextTick(() => {
    client.emit('close');
    client.emit('end');
  });
}

/** As in ioredis, the status already has its next value at the event `close`. @param {Client} client */
function emitClose(client) {
  client.status = 'reconnecting';
  client.auxPool.queueInAddon();
  client.emit('close');
}

/** @param {Client} client @param {string} status @param {...unknown} details */
function setStatus(client, status, ...details) {
  client.status = status;
  client.emit(status, ...details);
}

module.exports = { endUnused, handleNotice };
