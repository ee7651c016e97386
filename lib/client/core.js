'use strict';

const { AsyncResource } = require('node:async_hooks');
const { nextTick } = require('../clock');
const { needsLegacyShapes } = require('../connection/replies/legacy-shapes');
const { toText } = require('../connection/replies/to-text');
const { reportUnhandled } = require('../connection/unhandled');
const { ConnectionError, messageWithCode } = require('../errors');
const { escapeControlChars } = require('../escape-control-chars');
const { ClientMetrics } = require('../metrics/client-metrics');
const { register } = require('../metrics/registry');
const { DEFAULT_DEADLINES_MS } = require('../options');
const { Cursors } = require('./cursors');
const { applyOptionChanges } = require('./live-options');
const { withMiddleware } = require('./middleware');
const { startMonitoring } = require('./monitor');
const { handleNativeRequest } = require('./native-callbacks');
const { Router } = require('./router');
const { Scripts } = require('./scripts');
const { lazyConnectSink, rejectingSink, subscriberSink } = require('./sinks');
const { endUnused, handleNotice, isHandledWhileClosing } = require('./status');
const { Subscriber } = require('./subscriber');
const { interruptTracking, servesCache } = require('./tracking');
const { Watches } = require('./watches');

/** @typedef {import('./sinks').CommandSink} CommandSink */
/** @typedef {import('./inline-transaction').InlineTransaction} InlineTransaction */
/** @typedef {import('./tracking').Tracking} Tracking */
/** @typedef {import('../types').Notice} Notice */

/**
 * Before Node.js 24, a store that a listener sets with `AsyncLocalStorage.enterWith` stays on the resource.
 */
const KEEPS_STORES = Number.parseInt(process.versions.node, 10) < 24;

/**
 * The state of a client, which all handles from `withOptions()` share.
 *
 * A client has one main connection, and opens auxiliary connections while a blocking command occupies it.
 * Commands go to `sink`, which is the main connection unless the state requires something else.
 *
 * Other modules read the state through getters and change it through methods. Each method that affects where
 * commands go updates the sink, so sending a command checks no state.
 */
class Core {
  /**
   * These warnings are emitted only once, because every new connection would repeat them.
   * @type {Set<string>}
   */
  #warnedOnce = new Set();
  /** @type {CommandSink} */
  #sink;
  #watches;
  #node = '';
  #isClosing = false;
  #isQuitting = false;
  #isDisconnectCalled = false;
  /** The main connection is down. During `quit()`, the status does not show that. */
  #isConnectionLost = true;
  #skipRetryDelay = false;
  /** @type {Error | undefined} */
  #lastError;
  /** @type {import('../..').FailoverReport | undefined} */
  #lastFailover;
  /** @type {InlineTransaction | undefined} */
  #transaction;
  /** @type {Tracking | undefined} */
  #tracking;
  /**
   * The async context in which the client was opened. Listeners run in it.
   * @type {AsyncResource | undefined}
   */
  #context;

  /**
   * @param {import('./redis').Redis} client
   * @param {import('../types').Options} options
   */
  constructor(client, options) {
    /**
     * The object that emits the events.
     * @readonly
     */
    this.client = client;
    /** @readonly */
    this.options = options;
    /**
     * The default deadline of a command, in milliseconds.
     * @readonly
     */
    this.deadline = options.commandDeadline ?? DEFAULT_DEADLINES_MS.refused;
    /**
     * The client speaks RESP3 and converts replies to their RESP2 shapes.
     * @readonly
     */
    this.hasLegacyShapes = needsLegacyShapes(options);
    /**
     * Receives the errors of rejected promises that the application does not handle.
     * @readonly
     */
    this.onUnhandled = (/** @type {any} */ error) => {
      this.subscriber.postponed.onUnhandled(error);
      this.emitError(error);
    };
    /** @readonly */
    this.metrics = new ClientMetrics(this);
    /**
     * Identifies the client in metrics.
     * @readonly
     */
    this.number = register(client);
    /** @readonly */
    this.subscriber = new Subscriber(this, () => this.#updateSink());
    /** @readonly */
    this.cursors = new Cursors(this);
    /** @readonly */
    this.scripts = new Scripts();
    /** @readonly */
    this.router = this.#createRouter();
    this.#watches = new Watches(this);
    this.#sink = this.#chooseSink();
    applyOptionChanges(this, () => this.#updateSink());
  }

  /** The destination of commands. */
  get sink() {
    return this.#sink;
  }

  /** The main connection. */
  get connection() {
    return this.router.main;
  }

  /** The main connection, followed by the auxiliary ones. */
  get connections() {
    return this.router.all;
  }

  get watches() {
    return this.#watches;
  }

  /**
   * The address of the node that the main connection last connected to. It is empty before the first
   * connection.
   */
  get node() {
    return this.#node;
  }

  /** The status of ioredis, which applications read as `client.status`. */
  get status() {
    return this.client.status;
  }

  /** The server already accepts commands when the status is `connect`. */
  get isConnected() {
    return !this.#isConnectionLost && (this.status === 'ready' || this.status === 'connect');
  }

  /** `disconnect()` or `quit()` was called, or the connection has ended permanently. */
  get isClosing() {
    return this.#isClosing;
  }

  /** `quit()` was called. */
  get isQuitting() {
    return this.#isQuitting;
  }

  /** The client has ended, although the application has not closed it. */
  get hasGivenUp() {
    return this.status === 'end' && !this.#isDisconnectCalled && !this.#isQuitting;
  }

  /** `connect()` was called while the client was waiting to reconnect. */
  get skipRetryDelay() {
    return this.#skipRetryDelay;
  }

  /** The error of the last failed connection attempt. */
  get lastError() {
    return this.#lastError;
  }

  get lastFailover() {
    return this.#lastFailover;
  }

  /** Collects the commands after `multi({ pipeline: false })`. */
  get transaction() {
    return this.#transaction;
  }

  /** Exists while CLIENT TRACKING is in effect, or is being turned on. */
  get tracking() {
    return this.#tracking;
  }

  /**
   * Changes the status without emitting an event.
   * @param {string} status
   */
  setStatus(status) {
    this.client.status = status;
    this.#updateSink();
  }

  /** @param {Tracking | undefined} tracking */
  setTracking(tracking) {
    this.#tracking = tracking;
    this.#updateSink();
  }

  /** @param {InlineTransaction | undefined} transaction */
  setTransaction(transaction) {
    this.#transaction = transaction;
    this.#updateSink();
  }

  /** Starts to connect. */
  open() {
    // As in ioredis, a lazy client uses the options that it has now, which may have changed since its
    // creation.
    if (this.options.lazyConnect && this.status === 'wait') {
      this.router.rereadOptions();
    }
    this.#context = new AsyncResource('REDIS', { requireManualDestroy: true });
    this.setStatus('connecting');
    this.router.open();
  }

  /** Makes the next connection attempt without a delay. */
  retryNow() {
    this.#skipRetryDelay = true;
    this.router.main.native.retryIn(0);
  }

  /** Replaces the socket of the main connection. Later commands go to the new socket. */
  reconnect() {
    if (this.isConnected) this.router.main.batch.flush();
    this.router.main.native.reconnect();
    // The status changes only when the addon has reported the disconnection.
    if (!this.options.enableOfflineQueue && !this.#isClosing) this.#sink = rejectingSink(this, 'offline');
  }

  /** Keeps the client reconnecting while it closes, so that queued commands can still be sent. */
  beginQuit() {
    this.#isQuitting = true;
  }

  /** Rejects all later commands. */
  beginClosing() {
    this.#isClosing = true;
    this.#updateSink();
  }

  /** Closes the client. If it is connected, commands that do not block get their replies first. */
  disconnect({ isGivingUp = false } = {}) {
    const { isConnected } = this;
    if (!isGivingUp) this.#isDisconnectCalled = true;
    this.beginClosing();
    if (this.status === 'wait') return endUnused(this);
    this.router.close(isConnected);
  }

  /** Prepares a closed client for `open()`. As in ioredis, it keeps its database and its subscriptions. */
  reset() {
    this.router.reset();
    this.#watches = new Watches(this);
    this.subscriber.closedByApplication();
    this.#transaction = undefined;
    interruptTracking(this);
    this.#isConnectionLost = true;
    this.#isQuitting = false;
    this.#isDisconnectCalled = false;
    this.#isClosing = false;
  }

  /**
   * Wraps a promise for the application. Promises from `Connection.request` need no wrapper.
   * @template T
   * @param {Promise<T>} promise
   * @returns {Promise<T>} a promise whose error is emitted if the application does not handle it
   */
  reportUnhandled(promise) {
    return reportUnhandled(promise, this.onUnhandled);
  }

  /**
   * Emits `error`. Without a listener that would end the process, so the error is printed instead.
   * @param {any} thrown
   */
  emitError(thrown) {
    const error = thrown instanceof Error ? thrown : new ConnectionError(thrown.message, thrown.code);
    if (this.client.listenerCount('error') > 0) this.emit('error', error);
    else console.error(escapeControlChars(`[redis-native] ${error.name}: ${messageWithCode(error)}`));
  }

  /**
   * Calls listeners in the async context in which the client was opened. An exception from a listener is
   * rethrown in the next tick, so that the other replies of the batch are still delivered.
   * @param {string} event
   * @param {...any} details
   */
  emit(event, ...details) {
    const call = () => {
      try {
        this.client.emit(event, ...details);
      } catch (error) {
        nextTick(() => {
          throw error;
        });
      }
    };
    if (this.#context === undefined) return call();
    const scope = KEEPS_STORES ? Object.create(this.#context) : this.#context;
    scope.runInAsyncScope(call);
  }

  /**
   * @param {import('../..').WarningCode} code
   * @param {string} message
   */
  warn(code, message) {
    if (code === 'REDIS_COMMAND_UNAVAILABLE' || code === 'REDIS_SENTINEL_POLLING') {
      if (this.#warnedOnce.has(message)) return;
      this.#warnedOnce.add(message);
    }
    this.emit('warning', { code, message });
  }

  #updateSink() {
    this.#sink = this.#chooseSink();
  }

  /** @returns {CommandSink} */
  #chooseSink() {
    const { options } = this;
    if (this.status === 'wait') return lazyConnectSink(this);
    // Reject only after the `end` event, as ioredis does, so that the caller can call `connect()` in its
    // error handler.
    if (this.#isClosing) return rejectingSink(this, 'closed', this.router.main.ended);
    if (options.monitor) return rejectingSink(this, 'monitoring');
    if (!options.enableOfflineQueue && !this.isConnected) return rejectingSink(this, 'offline');
    if (this.subscriber.isSubscriberMode) return subscriberSink(this);
    const { sink } = this.router;
    return withMiddleware(this, this.#transaction ?? this.#tracking?.wrap(sink) ?? sink);
  }

  /** @returns {Router} */
  #createRouter() {
    return new Router({
      options: this.options,
      deadline: this.deadline,
      metrics: this.metrics,
      warn: (code, message) => this.warn(code, message),
      node: () => this.node,
      isConnected: () => this.isConnected,
      isClosing: () => this.isClosing,
      isWatching: () => this.#watches.isActive,
      hasConnectionState: () =>
        this.#watches.isActive || this.#tracking !== undefined || this.subscriber.size > 0,
      onWatchesLost: () => this.#watches.lose(),
      onUnhandled: this.onUnhandled,
      onNativeRequest: (request, connection) => handleNativeRequest(this, request, connection),
      onNotice: (notice) => this.#onNotice(notice),
      onPush: (frame) => {
        if (!this.subscriber.deliver(frame)) this.emit('push', ...toText(frame));
      },
      onSinkChange: () => this.#updateSink()
    });
  }

  /** @param {Notice} notice from the main connection */
  #onNotice(notice) {
    // A planned failover replaces a connection that was never lost. Only local caches have to know.
    if (notice.kind === 'ready' && !this.#isConnectionLost && servesCache(this)) {
      const { connection } = this;
      this.#onNotice({ kind: 'disconnected', message: 'the client switched to another server' });
      if (connection !== this.router.main) return;
    }
    this.metrics.notice(notice);
    if (notice.kind === 'disconnected') this.#isConnectionLost = true;
    else if (notice.kind === 'ready') this.#isConnectionLost = false;
    else if (notice.kind === 'error')
      this.#lastError = new ConnectionError(notice.message, notice.code, notice.node);
    if (!this.#isClosing || isHandledWhileClosing(this, notice)) {
      this.#record(notice);
      handleNotice(this, notice);
    }
    if (notice.kind === 'ready' && this.options.monitor) startMonitoring(this);
  }

  /**
   * Updates the state before the application's listeners are called.
   * @param {Notice} notice
   */
  #record(notice) {
    switch (notice.kind) {
      case 'connecting':
        this.#skipRetryDelay = false;
        break;
      case 'ready':
        if (this.#node !== '') this.cursors.reconnected();
        this.#node = notice.message;
        break;
      case 'disconnected':
        interruptTracking(this);
        break;
      case 'failover':
        this.#lastFailover = notice.failover;
        break;
      case 'ended':
        this.#context?.emitDestroy();
        // After a panic in the addon, the client ends although the application has not closed it.
        this.beginClosing();
        interruptTracking(this);
        this.router.mainEnded();
        break;
    }
  }
}

exports.Core = Core;
