'use strict';

// As in ioredis, new values that are assigned to `client.options` are used by the next connection of any kind.

const { SECRETS } = require('../non-enumerable');
const { readHost, readRange } = require('../options/values');
const { NODE, SENTINEL } = require('../connection/native/login');
const { addressOf } = require('../connection/native/native-tls');
const { updateCredentials } = require('./native-callbacks');

/** @typedef {import('./core').Core} Client */

/**
 * @param {any} options
 * @param {string} name of an option
 * @param {() => void} changed
 */
function onAssignment(options, name, changed) {
  let value = options[name];
  Object.defineProperty(options, name, {
    configurable: true,
    enumerable: !SECRETS.includes(name),
    get: () => value,
    set(next) {
      const before = value;
      value = next;
      try {
        changed();
      } catch (error) {
        value = before;
        throw error;
      }
    }
  });
}

/** @param {Client} client */
function applyOptionChanges(client) {
  const { options } = client;
  for (const names of [NODE, SENTINEL])
    for (const name of Object.values(names))
      onAssignment(options, name, () => updateCredentials(client, names));
  for (const name of ['retryStrategy', 'sentinelRetryStrategy'])
    onAssignment(options, name, () => client.connection.native.askRetry());
  onAssignment(options, 'reconnectOnError', () => client.updateSink());
  if (options.sentinels || options.path) return;
  // A connection keeps the address with which it was created, and is told where that leads now.
  const used = new Map();
  const use = (/** @type {import('../..').Address} */ address) =>
    used.set(`${address.host}:${address.port}`, address);
  use(addressOf(options));
  const move = () => {
    const host = readHost('host', options.host);
    const next = addressOf({ ...options, host, port: readRange('port', options.port, 1, 65_535) });
    use(next);
    for (const { native } of client.connections) for (const one of used.values()) native.translate(one, next);
  };
  for (const name of ['host', 'port']) onAssignment(options, name, move);
}

module.exports = { applyOptionChanges };
