'use strict';

const { findRedis } = require('../../scripts/servers/redis-binary');

/** @param {string} other such as `7` or `6.2.7` @returns {Promise<boolean>} about the default server of the tests */
async function isServerOlderThan(other) {
  const { version } = await findRedis();
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}

/** @returns {Promise<string | false>} the reason to skip a test that refuses a script with `min-replicas-to-write` */
async function unlessScriptsNeedReplicas() {
  const reason = 'not applicable: before Redis 6.2.7, min-replicas-to-write does not apply to scripts';
  return (await isServerOlderThan('6.2.7')) && reason;
}

module.exports = { isServerOlderThan, unlessScriptsNeedReplicas };
