'use strict';

const { EventEmitter } = require('node:events');
const { HELPER, STRICT } = require('../commands/delivery');
const { makeNonEnumerable } = require('../non-enumerable');

/** Methods of an EventEmitter that change its listeners. */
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
 * What an application holds: a core, and how commands are delivered that are called here. `withOptions()` makes another
 * face of the same core. That inherits from the client, so that it has all of its methods, also those that are added later.
 */
class ClientHandle extends EventEmitter {
  constructor() {
    super();
    /** @type {import('./core').Core} */
    this.core = /** @type {any} */ (undefined);
    /** @type {'idempotent' | 'always' | 'never'} */
    this.retry = 'idempotent';
    /** Milliseconds that a command may take. */
    this.deadline = 0;
    /** Flags of every command: `STRICT` if the application has set the deadline, `HELPER` for the helpers. */
    this.commandFlags = 0;
    /** Of the helper functions, whose transactions are none of the application's. */
    this.isHelper = false;
    for (const property of ['core', 'commandFlags', 'isHelper']) makeNonEnumerable(this, property);
  }

  /**
   * A client on the same connection whose commands have another deadline, or are retried in other cases.
   * @param {{retry?: 'idempotent' | 'always' | 'never', deadline?: number}} options `deadline` in milliseconds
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
    return deriveHandle(this, { retry, deadline, commandFlags: STRICT });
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
    /** @this {ClientHandle} @param {...unknown} args */
    value(...args) {
      // All faces have the same listeners. The constructor of EventEmitter runs before there is a core.
      method.apply(this.core?.client ?? this, args);
      return this;
    },
    configurable: true,
    writable: true
  });
}

// One by one, because TypeScript 7 exports types of classes only in this form.
exports.ClientHandle = ClientHandle;
exports.deriveHandle = deriveHandle;
