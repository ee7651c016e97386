'use strict';

const { clearInterval, setInterval } = require('../clock');
const { SWEEP_INTERVAL } = require('./durations');

/** @typedef {import('./connection').Connection} Connection */

/** @type {Set<Connection>} */
const connections = new Set();

/** One for all connections. It keeps the process alive as an open socket would. @type {NodeJS.Timeout | undefined} */
let timer;

function sweepAll() {
  for (const connection of connections) {
    connection.lookForObservers();
    if (connection.pending.size === 0) continue;
    // If a callback runs the event loop while it waits for a reply, nothing else would send the command.
    connection.batch.flush();
    connection.native.expire();
    connection.drain();
  }
}

/** @param {Connection} connection @returns {() => void} stops it */
function sweepRegularly(connection) {
  timer ??= setInterval(sweepAll, SWEEP_INTERVAL);
  connections.add(connection);
  return () => {
    connections.delete(connection);
    if (connections.size > 0) return;
    clearInterval(timer);
    timer = undefined;
  };
}

module.exports = { sweepRegularly };
