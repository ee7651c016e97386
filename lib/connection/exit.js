'use strict';

// jambonz apps deregister with a write that they do not await, and call `process.exit()` in the same tick.
// With ioredis, the write has already reached the socket. Here the commands of a tick are sent together, so
// the exit waits for them.

const { nextTick, performance } = require('../clock');
const { EXIT_FLUSH_TIMEOUT_MS } = require('./durations');

/** @typedef {import('./connection').Connection} Connection */

/**
 * The connections of a listener. Tests load an app again and again (clear-module), each time with a copy of this
 * module. All copies share one listener: Node.js warns of a leak at the eleventh.
 */
const CONNECTIONS = Symbol.for('@jambonz/redis-native/exit');

/** @returns {any} */
const findListener = () => process.listeners('exit').find((listener) => CONNECTIONS in listener);

/** @param {Connection} connection */
function flushAtExit(connection) {
  const known = findListener();
  if (known) return known[CONNECTIONS].add(connection);
  const connections = new Set([connection]);
  const settleAll = () => {
    // For all connections together: hundreds of clients of a hung server must not delay the exit for minutes.
    const until = performance.now() + EXIT_FLUSH_TIMEOUT_MS;
    for (const one of connections) settleBeforeExit(one, until);
  };
  process.on('exit', Object.assign(settleAll, { [CONNECTIONS]: connections }));
}

/** @param {Connection} connection */
function forgetAtExit(connection) {
  const listener = findListener();
  if (listener?.[CONNECTIONS].delete(connection) && listener[CONNECTIONS].size === 0)
    process.off('exit', listener);
}

/** Sends collected commands and blocks until they are answered. @param {Connection} connection @param {number} until */
function settleBeforeExit({ batch, native, pending }, until) {
  const settle = () => {
    batch.flush();
    if (pending.size > 0) native.settleBeforeExit(Math.max(0, Math.round(until - performance.now())));
  };
  settle();
  // Later listeners of `exit` may send more, and no tick comes after them. Unless the process lives on: tests
  // emit that event themselves.
  batch.schedule = settle;
  nextTick(() => Reflect.deleteProperty(batch, 'schedule'));
}

module.exports = { flushAtExit, forgetAtExit };
