'use strict';

const { AsyncResource } = require('node:async_hooks');
const { nextTick } = require('../clock');
const { Connection } = require('../connection/connection');
const { flushAtExit, forgetAtExit } = require('../connection/exit');
const { needsLegacyShapes } = require('../connection/replies/legacy-shapes');
const { toText } = require('../connection/replies/to-text');
const { startMonitoring } = require('./monitor');
const { applyOptionChanges } = require('./live-options');
const { AuxPool } = require('./aux-pool');
const { Subscriber } = require('./subscriber');
const { reportUnhandled } = require('../connection/unhandled');
const { Watches } = require('./watches');
const { WAITS } = require('../options');
const { ClientMetrics } = require('../metrics/client-metrics');
const { register } = require('../metrics/registry');
const { ConnectionError, messageWithCode } = require('../errors');
const { escapeControlChars } = require('../escape-control-chars');
const { Cursors } = require('./cursors');
const { withMiddleware } = require('./middleware');
const { Scripts } = require('./scripts');
const { endUnused, handleNotice } = require('./status');
const { rejectingSink, subscriberSink, lazyConnectSink } = require('./sinks');

/** @typedef {import('./sinks').CommandSink} CommandSink */

/** Before Node.js 24, a store that a listener enters (`AsyncLocalStorage.enterWith`) stays with the resource. */
const KEEPS_STORES = Number.parseInt(process.versions.node, 10) < 24;

/**
 * What is behind the methods of a client: its connections, its state, and the way that its commands take now. All
 * objects that `withOptions()` returns share it.
 */
class Core {
  /**
   * @param {import('./redis').Redis} client
   * @param {import('../types').Options} options
   */
  constructor(client, options) {
    /** The object that emits the events. */
    this.client = client;
    this.options = options;
    /** Milliseconds that a command may take, if nothing else is said. */
    this.deadline = options.commandDeadline ?? WAITS.refused;
    /** RESP3, with replies as in RESP2. */
    this.hasLegacyShapes = needsLegacyShapes(options);
    /** `disconnect()` or `quit()` was called, or the connection has ended for good. */
    this.closing = false;
    /** `quit()` was called. */
    this.quitting = false;
    /** Called with errors of promises that nobody handles. @type {(error: any) => void} */
    this.onUnhandled = (error) => this.emitError(error);
    /** Listeners are called in the async context in which the client was opened. @type {AsyncResource | undefined} */
    this.context = undefined;
    this.metrics = new ClientMetrics(this);
    /** Its number among the clients of this thread, for metrics. */
    this.number = register(client);
    /** The selected database. */
    this.database = options.db;
    /** The client's own connection. */
    this.connection = this.createConnection();
    /** Why the last attempt to connect failed. @type {Error | undefined} */
    this.lastError = undefined;
    /** The connection is down. During `quit()`, the status does not show that. */
    this.isConnectionLost = false;
    /** `connect()` was called since the last attempt, and the next one does not wait. */
    this.skipRetryDelay = false;
    /** The report of the last failover. @type {import('../..').FailoverReport | undefined} */
    this.lastFailover = undefined;
    /** The node that the own connection leads to. */
    this.node = '';
    /** Further connections. */
    this.auxPool = new AuxPool(this);
    this.subscriber = new Subscriber(this);
    this.watches = new Watches(this);
    this.cursors = new Cursors(this);
    this.scripts = new Scripts();
    /** Takes commands while the own connection waits for a blocking one. @type {import('./blocking').BlockingRedirect | undefined} */
    this.redirect = undefined;
    /** The own connection may not have carried the last write. */
    this.lastWriteMayBeOnAux = false;
    /** Collects commands since `multi({ pipeline: false })`. @type {ReturnType<typeof import('./sinks').transactionSink> | undefined} */
    this.transaction = undefined;
    /** Its CLIENT TRACKING. @type {import('./connection-state').Tracking | undefined} */
    this.tracking = undefined;
    /** Where commands go. @type {CommandSink} */
    this.sink = this.connection;
    this.updateSink();
    applyOptionChanges(this);
  }

  get status() {
    return this.client.status;
  }

  set status(status) {
    this.client.status = status;
    this.updateSink();
  }

  /** Takes no more commands. */
  beginClosing() {
    this.closing = true;
    this.updateSink();
  }

  /** Decides where commands go. Called when something has changed, so that no command has to ask. */
  updateSink() {
    const { options } = this;
    if (this.status === 'wait') this.sink = lazyConnectSink(this);
    // As in ioredis, not before the end: who has awaited a command that fails can connect again.
    else if (this.closing) this.sink = rejectingSink(this, 'closed', this.connection.ended);
    else if (options.monitor) this.sink = rejectingSink(this, 'monitoring');
    else if (!options.enableOfflineQueue && !this.isConnected) this.sink = rejectingSink(this, 'offline');
    else if (this.subscriber.isSubscriberMode) this.sink = subscriberSink(this);
    else this.sink = withMiddleware(this, this.transaction ?? this.redirect ?? this.connection);
  }

  open() {
    // As in ioredis, the options count as they are now, not as they were when the client was created.
    if (this.options.lazyConnect && this.status === 'wait') {
      this.database = this.options.db;
      this.connection = this.createConnection();
    }
    this.context = new AsyncResource('REDIS', { requireManualDestroy: true });
    this.status = 'connecting';
    flushAtExit(this.connection);
    this.connection.open();
  }

  /** Makes the next attempt at once. */
  retryNow() {
    this.skipRetryDelay = true;
    this.connection.native.retryIn(0);
  }

  createConnection() {
    const { metrics, options, database } = this;
    const onNotice = (/** @type {import('../types').Notice} */ notice) => {
      if (notice.kind === 'ended') forgetAtExit(connection);
      // `connect()` was called while it was being closed.
      if (connection !== this.connection) return;
      metrics.notice(notice);
      if (notice.kind === 'disconnected') this.isConnectionLost = true;
      if (notice.kind === 'ready') this.isConnectionLost = false;
      handleNotice(this, notice);
      if (notice.kind === 'ready' && this.options.monitor) startMonitoring(this);
    };
    // Inherited, not copied, because secret options are not enumerable.
    const own = database === options.db ? options : Object.assign(Object.create(options), { db: database });
    const connection = new Connection(own, onNotice, this.onUnhandled, metrics);
    connection.pushes.onFrame = (frame) => {
      if (!this.subscriber.deliver(frame)) this.emit('push', ...toText(frame));
    };
    return connection;
  }

  /**
   * For `connect()` after `disconnect()`, which ends the native half of the connection. As in ioredis, the new one has
   * the same database and subscriptions.
   */
  reset() {
    this.auxPool.close();
    this.connection = this.createConnection();
    this.auxPool = new AuxPool(this);
    this.watches = new Watches(this);
    this.subscriber.loss = null;
    this.redirect = undefined;
    this.transaction = undefined;
    this.quitting = false;
    this.closing = false;
  }

  /** The connection that takes ordinary commands; undefined if that would have to be opened. */
  get activeConnection() {
    return this.redirect === undefined ? this.connection : this.redirect.aux;
  }

  get connections() {
    return [this.connection, ...this.auxPool.all];
  }

  /** At the event `connect`, too, the server is ready. */
  get isConnected() {
    return !this.isConnectionLost && (this.status === 'ready' || this.status === 'connect');
  }

  /** Later commands are for a new connection, and there is none until the status says so. */
  reconnect() {
    if (this.isConnected) this.connection.batch.flush();
    this.connection.native.reconnect();
    if (!this.options.enableOfflineQueue && !this.closing) this.sink = rejectingSink(this, 'offline');
  }

  /** Closes when everything is answered. */
  disconnect() {
    const { isConnected } = this;
    this.beginClosing();
    if (this.status === 'wait') return endUnused(this);
    this.auxPool.finish();
    // The native half may have connected already, and would execute what is rejected.
    if (!isConnected) this.connection.rejectUnsentBatch();
    if (isConnected && this.redirect === undefined) this.connection.finish();
    else this.connection.close();
  }

  /**
   * For promises that the application gets. Those of `Connection.request` report unhandled errors by themselves.
   * @template T
   * @param {Promise<T>} promise
   * @returns {Promise<T>} one whose error is emitted if nobody handles it
   */
  reportUnhandled(promise) {
    return reportUnhandled(promise, this.onUnhandled);
  }

  /** Prints the error if nobody listens, where an `error` event would end the process. @param {any} thrown */
  emitError(thrown) {
    const error = thrown instanceof Error ? thrown : new ConnectionError(thrown.message, thrown.code);
    if (this.client.listenerCount('error') > 0) this.emit('error', error);
    else console.error(escapeControlChars(`[redis-native] ${error.name}: ${messageWithCode(error)}`));
  }

  /**
   * Calls listeners in the async context in which the client was opened. Their exceptions must not prevent other promises
   * of the same batch from being settled.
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
    if (this.context === undefined) return call();
    const scope = KEEPS_STORES ? Object.create(this.context) : this.context;
    scope.runInAsyncScope(call);
  }

  /** @param {import('../..').WarningCode} code @param {string} message */
  warn(code, message) {
    this.emit('warning', { code, message });
  }
}

exports.Core = Core;
