'use strict';

const { once } = require('node:events');

/**
 * Starts a failover whose promotion is never announced, and pauses its leader once the client uses the promoted replica.
 * @param {any} deployment
 * @param {any} client a connected client
 * @returns {Promise<any>} the leading Sentinel
 */
async function pauseLeaderAfterPromotion({ sentinels: [leader], name }, client) {
  // A Sentinel learns from INFO that the promotion has succeeded. Without INFO, it cannot announce it before the pause.
  await leader.cli('SENTINEL', 'SET', name, 'rename-command', 'INFO', 'PING');
  await Promise.all([once(client, 'node'), leader.cli('SENTINEL', 'FAILOVER', name)]);
  leader.pause();
  return leader;
}

module.exports = { pauseLeaderAfterPromotion };
