'use strict';

// What the tests of `redis-native failover` share.

const assert = require('node:assert/strict');
const { SHORT_PERIODS } = require('../support/fixtures');

/** The command starts soon after the next INFO. The other period stays, or the Sentinels would do the command's work. */
const SOON = { periods: { info: SHORT_PERIODS.info } };
/** A pause that is not renewed ends after three seconds. The rest allows for a busy machine. */
const WRITABLE_WITHIN_MS = 5000;

/** @param {import('../../scripts/servers/redis-server').RedisServer} node */
const at = ({ host, port }) => `${host}:${port}`;

/**
 * Asserts that the master that the Sentinels report accepts a write in time.
 * @param {import('../../scripts/servers/sentinel-deployment').SentinelDeployment} deployment
 * @returns {Promise<import('../../scripts/servers/redis-server').RedisServer>} the master
 */
async function writableMaster(deployment) {
  const start = performance.now();
  const master = await deployment.masterNode();
  assert.equal(await master.cli('SET', 'written', 'yes'), 'OK');
  const lasted = performance.now() - start;
  assert.ok(lasted < WRITABLE_WITHIN_MS, `a write took ${lasted} ms`);
  return master;
}

module.exports = { SOON, WRITABLE_WITHIN_MS, at, writableMaster };
