'use strict';

const { EventEmitter } = require('node:events');
const { HELPER, USER_TIMEOUT } = require('../commands/delivery');
const { makeNonEnumerable } = require('../non-enumerable');

/** These methods of an EventEmitter change its listeners. */
const LISTENER_METHODS = /** @type {const} */ ([
  'on',
  'addListener',
  'once',
  'off',
  'removeListener',
  'removeAllListeners',
  'prependListener',
  'prependOnceListener',
  'setMaxListeners'
]);

/**
 * The object that an application holds. It has a core, and the deadline and retry policy for commands that
 * are called on it. `withOptions()` derives another handle for the same core. A derived handle inherits from
 * the client, so it also has methods that are added later.
 */
class ClientHandle extends EventEmitter {
  constructor() {
    super();
    /** @type {import('./core').Core} */
    this.core = /** @type {any} */ (undefined);
    /** @type {'idempotent' | 'always' | 'never'} */
    this.retry = 'idempotent';
    /** The deadline of a command, in milliseconds. */
    this.deadline = 0;
    /**
     * The flags for every command: `USER_TIMEOUT` if the application has set the deadline, and `HELPER` for the
     * helpers.
     */
    this.commandFlags = 0;
    /** This is the handle of the helper functions, whose transactions ignore the application's WATCH. */
    this.isHelper = false;
    for (const property of ['core', 'commandFlags', 'isHelper']) makeNonEnumerable(this, property);
  }

  /**
   * Returns a handle on the same connection with another deadline or retry policy.
   * @param {{retry?: 'idempotent' | 'always' | 'never', deadline?: number}} options `deadline` is in
   *   milliseconds
   * @returns {this}
   */
  withOptions({ retry = this.retry, deadline }) {
    if (!['idempotent', 'always', 'never'].includes(retry)) {
      throw new RangeError(`retry is ${String(retry)}, but idempotent, always or never is expected`);
    }
    if (deadline === undefined) return deriveHandle(this, { retry });
    if (!Number.isInteger(deadline) || deadline < 1 || deadline > 2 ** 31) {
      throw new RangeError(
        `deadline is ${String(deadline)}, but an integer from 1 to ${2 ** 31} is expected`
      );
    }
    return deriveHandle(this, { retry, deadline, commandFlags: USER_TIMEOUT });
  }
}

/**
 * @template {ClientHandle} T
 * @param {T} client
 * @param {Partial<Pick<ClientHandle, 'retry' | 'deadline' | 'commandFlags' | 'isHelper'>>} changes
 * @returns {T}
 */
function deriveHandle(client, { commandFlags = 0, isHelper = client.isHelper, ...changes }) {
  const handle = Object.assign(Object.create(client), changes);
  Object.defineProperties(handle, {
    commandFlags: { value: client.commandFlags | commandFlags | (isHelper ? HELPER : 0) },
    isHelper: { value: isHelper }
  });
  return handle;
}

for (const name of LISTENER_METHODS) {
  /** @type {Function} */
  const method = EventEmitter.prototype[name];
  Object.defineProperty(ClientHandle.prototype, name, {
    /**
     * @this {ClientHandle}
     * @param {...unknown} args
     */
    value(...args) {
      // All handles share the listeners of the client. The core does not exist yet while the constructor of
      // EventEmitter runs.
      method.apply(this.core?.client ?? this, args);
      return this;
    },
    configurable: true,
    writable: true
  });
}

// TypeScript 7 exports the type of a class only from an assignment of this form.
exports.ClientHandle = ClientHandle;
exports.deriveHandle = deriveHandle;
