'use strict';

// Applies assignments to the options that ioredis reads for each connection, including nested ones such as `tls.ca`.
//
// The client compares all of them before its first attempt, around each notice, and when the application asks for a
// reconnection. The addon reconnects without waiting for JavaScript, so it may have used the previous values by then.
// It then replaces that connection. An assignment that turns TLS on reaches the addon at once (live-options.js).

const { isDeepStrictEqual } = require('node:util');
const { nextTick, performance } = require('../../clock');
const { reconfigureNative } = require('../../connection/native/create-native');
const { copyTls } = require('../../connection/native/native-tls');
const { readOptions } = require('../../options');
const { applyAlias } = require('../../options/aliases');
const { deadlinesOf } = require('../../options/deadlines');
const { copyOptions } = require('../../options/inherited');
const { warnOnce } = require('../../options/lenient-option');

/** @typedef {import('../../types').Options} Options */
/** @typedef {'tls' | 'sentinelTLS'} TlsOption */
/** @typedef {Pick<import('../core').Core, 'events' | 'lifecycle' | 'options' | 'router'>} CoreParts */

/** These options have a lasting effect on a connection. */
const LASTING = [
  ...['path', 'family', 'natMap', 'tls', 'keepAlive', 'noDelay'],
  ...['readOnly', 'disableClientInfo', 'clientInfoTag']
];
/** A connection that exists is no worse for having had another value of these options. */
const OTHERS = [
  ...['connectTimeout', 'socketTimeout', 'enableReadyCheck'],
  ...['sentinelTLS', 'sentinelCommandTimeout', 'updateSentinels', 'protocol', 'replyMapping']
];
const TLS_OPTIONS = /** @type {const} */ (['tls', 'sentinelTLS']);

/** The deepest values are as in `tls.key[0].pem`. */
const MAX_DEPTH = 3;
/** When commands have waited this long in the addon for the end of the first tick, it connects by itself. */
const LONG_TICK_MS = 100;
/** A listener may assign a new value at each reconnection. This pause keeps it from causing the next one. */
const REPLACEMENT_PAUSE_MS = 1000;

/**
 * @param {any} value
 * @returns {unknown} a copy that later changes of `value` do not affect
 */
function snapshotOf(value, depth = MAX_DEPTH) {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || depth === 0) return value;
  return Object.entries(value).map(([name, inner]) => [name, snapshotOf(inner, depth - 1)]);
}

/** @param {Options} options @returns {Partial<Options>} */
const targetOf = ({ sentinels, name, role }) => (sentinels ? { name, role } : {});

class ConnectionOptions {
  #core;
  /** The values that the addon has. */
  #lasting;
  #others;
  /** @type {string[]} */
  #withoutTls = [];
  /**
   * The content that each object in `tls` and `sentinelTLS` had at `open()`. As in ioredis, the first attempt uses it,
   * because the application may go on to change its object for another client.
   * @type {Map<unknown, unknown>}
   */
  #firstTls = new Map();
  /** Each command compares this option. */
  #socketTimeout;
  /**
   * The options that cannot change until the client is closed.
   * @type {Partial<Options>}
   */
  #fixed = {};
  /** The master name and the role in the addon. It leaves a node that does not match them, so they wait for a reconnection. */
  #target;
  #replacedAt = -Infinity;

  /** @param {CoreParts} core */
  constructor(core) {
    this.#core = core;
    this.#lasting = this.#snapshot(LASTING);
    this.#others = this.#snapshot(OTHERS);
    this.#target = targetOf(core.options);
    this.#socketTimeout = core.options.socketTimeout;
  }

  /** True if a command must call `apply()`. */
  get areChanged() {
    return !Object.is(this.#core.options.socketTimeout, this.#socketTimeout);
  }

  /**
   * Opens the main connection. As in ioredis, it uses the options that the client has at the end of this tick, but
   * the present content of its TLS settings.
   * @param {import('../../connection/connection').Connection} main was created with the present options
   */
  open(main) {
    const { options } = this.#core;
    const { sentinels, protocol, replyMapping } = options;
    this.#fixed = { sentinels, protocol, replyMapping };
    this.#target = targetOf(options);
    this.#withoutTls = TLS_OPTIONS.filter((name) => !options[name]);
    this.#firstTls = new Map(TLS_OPTIONS.map((name) => [options[name], copyTls(options[name])]));

    // If a password could leave in plain text, the addon waits as long as the commands can afford.
    const { password, tls, sentinelPassword, sentinelTLS } = options;
    const mayExposePassword = (password && !tls) || (sentinelPassword && !sentinelTLS);
    const affordable = deadlinesOf(options).refused / 2;
    main.native.postponeConnect(mayExposePassword ? affordable : Math.min(affordable, LONG_TICK_MS));

    main.openAfterTick(() => {
      this.#reconfigure(targetOf(options), false);
      this.applyToReplies();
      return !this.lacksTls;
    });
  }

  /**
   * Passes changed options to the addon, for the next connection.
   * @param {boolean} [willReconnect] the application has asked for a new connection
   */
  apply(willReconnect = false) {
    const { lifecycle, options, router } = this.#core;
    this.#socketTimeout = options.socketTimeout;
    // `open()` applies the options of a lazy or closed client.
    if (lifecycle.status === 'wait' || lifecycle.isClosing) return;
    const { isPending: isInFirstAttempt, isPostponed } = router.main.firstAttempt;
    if (willReconnect || !isInFirstAttempt) this.#firstTls.clear();
    // The first attempt has begun with the options of its time, so its connection is not replaced. But one that the
    // addon has opened in a long first tick must not stay in plain text.
    const isReconnecting = isPostponed ? this.lacksTls : !lifecycle.isConnected && !isInFirstAttempt;
    this.#reconfigure(isReconnecting || willReconnect ? targetOf(options) : this.#target, isReconnecting);
  }

  /** @param {TlsOption} name was assigned, possibly the same object again */
  onTlsAssigned(name) {
    this.#firstTls.delete(this.#core.options[name]);
    // Turning TLS off waits, because the address may be assigned next.
    if (this.lacksTls) this.apply();
  }

  /** @param {TlsOption} name @returns {any} the settings for the next connection */
  tlsOf(name) {
    const given = this.#core.options[name];
    // With Sentinels, ioredis reads `tls` only after one of them has replied.
    if (name === 'tls' && this.#fixed.sentinels) return copyTls(given);
    return this.#firstTls.get(given) ?? copyTls(given);
  }

  /** Applies `stringNumbers` between two connections. This must not be called while replies are read. */
  applyToReplies() {
    const { options, router } = this.#core;
    const { replyMapping } = this.#fixed;
    for (const connection of router.all)
      connection.setStringNumbers(Boolean(options.stringNumbers), replyMapping);
  }

  /** The application has turned TLS on, but the addon does not have that setting. */
  get lacksTls() {
    const options = /** @type {Record<string, any>} */ (this.#core.options);
    return this.#withoutTls.some((name) => options[name]);
  }

  /**
   * @param {Partial<Options>} target
   * @param {boolean} isReconnecting as far as the application knows
   */
  #reconfigure(target, isReconnecting) {
    const { events, lifecycle, router } = this.#core;
    // Besides an invalid value, a getter of the application can throw, for example one that reads a file.
    try {
      const lasting = this.#snapshot(LASTING);
      const others = this.#snapshot(OTHERS);
      const hasNewTarget = !isDeepStrictEqual(target, this.#target);
      const hasLastingChange = hasNewTarget || !isDeepStrictEqual(lasting, this.#lasting);
      if (!hasLastingChange && isDeepStrictEqual(others, this.#others)) return;
      this.#lasting = lasting;
      this.#others = others;
      this.#send(target, hasLastingChange && isReconnecting && this.#mayReplaceConnection());
      this.#target = target;
      if (hasNewTarget) router.retireAuxiliary();
    } catch (/** @type {any} */ error) {
      if (!this.lacksTls)
        return warnOnce(`${error.message}; connections keep their earlier options`, 'REDIS_OPTION_IGNORED');
      lifecycle.disconnect();
      nextTick(() => events.emitError(error));
    }
  }

  /**
   * @param {Partial<Options>} target
   * @param {boolean} replacesConnection
   */
  #send(target, replacesConnection) {
    const { options, router } = this.#core;
    applyAlias(options, 'socketTimeout');
    applyAlias(options, 'sentinelCommandTimeout');
    this.#warnAboutFixed();

    const tls = Object.fromEntries(TLS_OPTIONS.map((name) => [name, this.tlsOf(name)]));
    const checked = readOptions([{ ...copyOptions(options), ...tls, ...this.#fixed, ...target }]);
    for (const { name, native } of router.all) {
      const main = native === router.main.native ? undefined : router.main.native;
      reconfigureNative(native, { ...checked, connectionName: name }, replacesConnection && !main, main);
    }
    this.#withoutTls = TLS_OPTIONS.filter((name) => !options[name]);
  }

  #warnAboutFixed() {
    const options = /** @type {Record<string, any>} */ (this.#core.options);
    for (const [name, value] of Object.entries(this.#fixed)) {
      if (options[name] === value) continue;
      const message = `option ${name} was assigned to an open client, and is ignored until that is closed and connects again`;
      warnOnce(message, 'REDIS_OPTION_IGNORED');
    }
  }

  #mayReplaceConnection() {
    const now = performance.now();
    if (now - this.#replacedAt < REPLACEMENT_PAUSE_MS) return false;
    this.#replacedAt = now;
    return true;
  }

  /** @param {string[]} names */
  #snapshot(names) {
    const options = /** @type {Record<string, any>} */ (this.#core.options);
    return names.map((name) =>
      snapshotOf(name === 'tls' || name === 'sentinelTLS' ? this.tlsOf(name) : options[name])
    );
  }
}

exports.ConnectionOptions = ConnectionOptions;
