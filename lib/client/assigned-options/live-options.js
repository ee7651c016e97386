'use strict';

// Gives accessors to the options whose assignment must reach the addon at once. No further option gets one, because
// `jest.replaceProperty` and `sinon.replace` refuse accessors. command-options.js and connection-options.js find other
// assignments by comparing values.

const { DEFAULTS } = require('../../options');
const { readHost, readRange } = require('../../options/values');
const { NODE, SENTINEL } = require('../../connection/native/login');
const { addressOf } = require('../../connection/native/native-tls');

/**
 * @param {any} options
 * @param {string} name the option name
 * @param {() => void} changed
 * @param {boolean} [enumerable] if false, copies of the options lack the option until it is assigned
 */
function onAssignment(options, name, changed, enumerable = true) {
  let value = options[name];
  Object.defineProperty(options, name, {
    configurable: true,
    enumerable,
    get: () => value,
    set(next) {
      // An object that inherits from the options gets a property of its own.
      if (Object.prototype.isPrototypeOf.call(options, this)) {
        Object.defineProperty(this, name, {
          value: next,
          configurable: true,
          enumerable: true,
          writable: true
        });
        return;
      }

      const before = value;
      value = next;
      if (!enumerable) Object.defineProperty(options, name, { enumerable: true });
      try {
        changed();
      } catch (error) {
        value = before;
        throw error;
      }
    }
  });
}

/**
 * @param {import('../../types').Options} options
 * @param {Pick<import('../routing/router').Router, 'main' | 'all'>} router
 * @param {object} listener
 * @param {(names: import('../../connection/native/login').Names) => void} listener.onCredentialsChange
 * @param {() => void} listener.onMiddlewareChange
 * @param {() => void} listener.onAddressChange
 * @param {(name: import('./connection-options').TlsOption) => void} listener.onTlsChange
 */
function applyOptionChanges(options, router, listener) {
  const { onCredentialsChange, onMiddlewareChange, onAddressChange, onTlsChange } = listener;
  for (const names of [NODE, SENTINEL])
    for (const name of Object.values(names)) onAssignment(options, name, () => onCredentialsChange(names));
  for (const name of ['retryStrategy', 'sentinelRetryStrategy'])
    onAssignment(options, name, () => router.main.native.askRetry());
  onAssignment(options, 'reconnectOnError', onMiddlewareChange);
  for (const name of /** @type {const} */ (['tls', 'sentinelTLS']))
    onAssignment(options, name, () => onTlsChange(name), name in options);
  if (!options.sentinels && !options.path) applyAddressChanges(options, router, onAddressChange);
  makePropertiesFast(options);
}

/**
 * With accessors, V8 stores an object as a dictionary, but each command reads several options. V8 returns to the fast
 * layout for a prototype whose properties are enumerated.
 * @param {object} object
 */
function makePropertiesFast(object) {
  for (const _name in Object.create(object)) break;
}

/**
 * @param {import('../../types').Options} options
 * @param {Pick<import('../routing/router').Router, 'all'>} router
 * @param {() => void} onAddressChange
 */
function applyAddressChanges(options, router, onAddressChange) {
  // The addon keeps its original address, so all earlier addresses are mapped to the new one.
  const used = new Map();
  const use = (/** @type {import('../../..').Address} */ address) =>
    used.set(`${address.host}:${address.port}`, address);
  use(addressOf(options));

  const move = () => {
    const host = readHost('host', options.host ?? DEFAULTS.host);
    const port = readRange('port', options.port ?? DEFAULTS.port, 1, 65_535);
    const next = addressOf({ ...options, host, port });
    use(next);
    for (const { native } of router.all) for (const one of used.values()) native.translate(one, next);
    onAddressChange();
  };
  for (const name of ['host', 'port']) onAssignment(options, name, move);
}

exports.applyOptionChanges = applyOptionChanges;
