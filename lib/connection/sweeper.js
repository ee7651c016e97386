'use strict';

const { clearInterval, setInterval } = require('../clock');
const { SWEEP_INTERVAL } = require('./times');

/** @typedef {{sweep(): void}} Swept */

/** @type {Set<Swept>} */
const connections = new Set();

/** One for all connections. It keeps the process alive as an open socket would. @type {NodeJS.Timeout | undefined} */
let timer;

function sweepAll() {
  for (const connection of connections) connection.sweep();
}

/** @param {Swept} connection @returns {() => void} stops it */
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
