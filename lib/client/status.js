'use strict';

// Turns the notices of the addon into the status and the events of ioredis.

const { channel } = require('node:diagnostics_channel');
const { nextTick } = require('../clock');
const { IDEMPOTENT, KEYLESS, NO_RETRY } = require('../commands/delivery');
const { defaultRetryDelay, retryDelay } = require('../options/retry-strategy');
const { handleNativeRequest } = require('./native-callbacks');
const { restoreTracking } = require('./tracking');

/** @typedef {import('./core').Core} Core */
/** @typedef {import('../types').Notice} Notice */

/** Publishes `{client, report}` for each failover of any client in the process. */
const failovers = channel('jambonz:redis-native:failover');

/**
 * ioredis needs two round trips between `connect` and `ready`: one to send its name, and one for the ready
 * check.
 */
const ROUND_TRIPS_BEFORE_READY = 2;

/**
 * @param {Core} core
 * @param {Notice} notice
 */
function handleNotice(core, notice) {
  const handler = /** @type {(core: Core, notice: Notice) => void} */ (HANDLERS[notice.kind]);
  handler(core, notice);
}

/**
 * After `disconnect()`, the client reports only its end. After `quit()`, it may still have to connect.
 * @param {Core} core
 * @param {Notice} notice
 */
function isHandledWhileClosing({ isQuitting, lastError, status }, { kind }) {
  switch (kind) {
    case 'ended':
      return true;
    case 'connecting':
      // `open()` has set the status of the first attempt, and its event must still follow.
      return status === 'connecting' && lastError === undefined;
    case 'ready':
      return isQuitting && (status === 'connecting' || status === 'reconnecting');
    case 'retry':
    case 'translate':
    case 'login':
    case 'identity':
      return isQuitting;
    default:
      return false;
  }
}

/** @type {{[K in Notice['kind']]: (core: Core, notice: import('../types').NoticeOf<K>) => void}} */
const HANDLERS = {
  connecting(core) {
    emitStatus(core, 'connecting');
  },
  ready(core, { message: node }) {
    if (core.options.connectionName !== core.connection.name) sendConnectionName(core);
    // The server drops the invalidations for a client that has not subscribed yet.
    core.subscriber.connected().then(() => restoreTracking(core));
    core.emit('node', node);
    emitStatus(core, 'connect');
    core.subscriber.postponed.resume();
    emitReadyAfter(core, ROUND_TRIPS_BEFORE_READY);
  },
  disconnected(core, { message: reason }) {
    core.subscriber.lost(reason);
    core.emit('lost', reason);
    emitClose(core);
  },
  reconnecting(core, { delay }) {
    emitReconnecting(core, delay);
  },
  retry(core, { failures, sentinels = false }) {
    // The application's strategy may close the client, so the state is read first.
    const shouldEmit = !core.isClosing;
    const delay = core.skipRetryDelay ? 0 : nextRetryDelay(core, failures, sentinels);
    if (delay === undefined) return core.disconnect({ isGivingUp: true });
    if (shouldEmit) emitReconnecting(core, delay);
    core.connection.native.retryIn(delay);
  },
  ended(core) {
    const hasEmittedClose = core.status === 'reconnecting';
    core.setStatus('end');
    if (!hasEmittedClose) core.emit('close');
    // The status is not set again, because a `close` listener may have called `connect()`.
    core.emit('end');
  },
  error(core) {
    core.emitError(core.lastError);
  },
  warning(core, { code, message }) {
    core.warn(code, message);
  },
  login: handleNativeRequest,
  identity: handleNativeRequest,
  translate: handleNativeRequest,
  failover(core, { failover }) {
    failovers.publish({ client: core.client, report: failover });
    core.emit('failover', failover);
  }
};

/**
 * Emits `ready` as late as ioredis does. At `ready`, BullMQ checks whether a job has finished, and it starts
 * to listen for the job a moment later. With an earlier `ready`, short jobs would finish in that gap.
 * @param {Core} core
 * @param {number} roundTrips the number of round trips that remain
 */
function emitReadyAfter(core, roundTrips) {
  const { connection, deadline, isClosing } = core;
  // `ready` must precede all replies to the application, so it is not delayed while any are pending.
  const isIdle = connection.pending.size === 0 && connection.pushes.isEmpty;
  if (roundTrips > 0 && !isClosing && isIdle && connection.native.supportsPing()) {
    const next = () => emitReadyAfter(core, roundTrips - 1);
    connection
      .requestInternal('ping', ['ping'], IDEMPOTENT | KEYLESS | NO_RETRY, deadline, 1, next)
      .catch(next);
    return;
  }
  // `ready` gets its own event loop iteration. Code that awaits `connect` can then listen for it, and code
  // that awaits `ready` resumes before any reply is delivered.
  connection.pushes.unshift(() => {
    const isDisconnecting = core.isClosing && !core.isQuitting;
    if (core.status === 'connect' && !isDisconnecting) emitStatus(core, 'ready');
    connection.pushes.pause();
  });
}

/**
 * Sends a name that was assigned to `options.connectionName`. As in the handshake, an error is ignored.
 * @param {Core} core
 */
function sendConnectionName({ connection, deadline, options }) {
  const args = ['client', 'setname', String(options.connectionName ?? '')];
  connection.requestInternal('client', args, 0, deadline).catch(() => undefined);
}

/**
 * Calls the application's retry strategy. If it throws, the default delay applies.
 * @param {Core} core
 * @param {number} failures
 * @param {boolean} isSentinelFailure
 */
function nextRetryDelay(core, failures, isSentinelFailure) {
  try {
    return retryDelay(core.options, failures, isSentinelFailure);
  } catch (error) {
    core.emitError(error);
    return defaultRetryDelay(core.options, failures);
  }
}

/**
 * Ends a lazy client that has never connected. It has no socket to wait for.
 * @param {Core} core
 */
function endUnused(core) {
  core.connection.markEnded();
  core.setStatus('end');
  nextTick(() => {
    core.emit('close');
    core.emit('end');
  });
}

/**
 * @param {Core} core
 * @param {number} delay
 */
function emitReconnecting(core, delay) {
  // As in ioredis, a failed attempt emits `close`, too.
  if (core.status === 'connecting') emitClose(core);
  emitStatus(core, 'reconnecting', delay);
}

/**
 * As in ioredis, the status is already `reconnecting` when `close` is emitted.
 * @param {Core} core
 */
function emitClose(core) {
  core.setStatus('reconnecting');
  core.router.mainLost();
  core.emit('close');
}

/**
 * @param {Core} core
 * @param {string} status
 * @param {...unknown} details
 */
function emitStatus(core, status, ...details) {
  core.setStatus(status);
  core.emit(status, ...details);
}

module.exports = { endUnused, handleNotice, isHandledWhileClosing };
