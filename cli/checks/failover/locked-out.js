'use strict';

// A Sentinel learns of the replicas and of the other Sentinels only from the master. If it has never been able to use
// the master, both the election and the selection of a replica fail for that one reason.

const { isLost } = require('../../facts/server-state');

const LOCKED_OUT_ADVICE =
  'A Sentinel that cannot reach the master, or log in to it, finds neither the replicas nor the other Sentinels. ' +
  'Check "sentinel auth-pass", "sentinel auth-user" and the TLS settings in each sentinel.conf, and the firewall.';

/**
 * @param {import('../../facts/types').SentinelFacts} sentinel
 * @param {import('./scene').Scene} scene
 * @returns {boolean} whether it has found no other server, and cannot use a master that replies to doctor
 */
function isLockedOut({ master }, { masterNode }) {
  if (!master || masterNode?.role !== 'master') return false;
  return isLost(master) && master.replicas === 0 && master.otherSentinels === 0;
}

module.exports = { LOCKED_OUT_ADVICE, isLockedOut };
