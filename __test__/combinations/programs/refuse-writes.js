'use strict';

const { until } = require('../checks');

/** @typedef {import('../run').Server} Server */

/** @param {Server} server */
const refuseWrites = (server) => server('CONFIG', 'SET', 'min-replicas-to-write', 9);

/** @param {Server} server */
const acceptWrites = (server) => server('CONFIG', 'SET', 'min-replicas-to-write', 0);

/** @param {Server} server */
async function countRefusals(server) {
  const counts = (await server('INFO', 'errorstats')).matchAll(/_(?:NOREPLICAS|READONLY):count=(\d+)/g);
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

/** @param {Server} server */
const untilRefused = (server) => until('the server has refused a command', () => countRefusals(server));

module.exports = { acceptWrites, countRefusals, refuseWrites, untilRefused };
