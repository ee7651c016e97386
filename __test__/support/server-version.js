'use strict';

const { findRedis } = require('../../scripts/servers/redis-binary');

/** @param {string} other such as `7` or `6.2.7` @returns {Promise<boolean>} about the default server of the tests */
async function isServerOlderThan(other) {
  const { version } = await findRedis();
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}

module.exports = { isServerOlderThan };
