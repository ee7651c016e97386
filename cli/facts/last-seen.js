'use strict';

// A Sentinel keeps each node's last reply to INFO, which is all that doctor can learn about a stopped node's data.

const { fromText } = require('../shared/address');
const { ask, dial, sentinelAccess } = require('../connection/dial');
const { parseInfo } = require('../connection/replies');

/** @import { AppOptions, Client } from '../connection/types' */
/** @import { SentinelFacts } from './types' */

/**
 * @param {Client} client of a Sentinel
 * @param {string} name
 * @returns {Promise<Pick<SentinelFacts, 'lastSeen' | 'isLastSeenDenied'>>}
 */
async function readLastSeen(client, name) {
  /** @type {string[]} */
  const denied = [];
  const entries = (await ask(client, denied, 'sentinel', 'info-cache', name))?.[1];
  if (!Array.isArray(entries)) return { isLastSeenDenied: denied.length > 0 };

  const lastSeen = entries.map((entry) => {
    const info = parseInfo(entry?.[1]);
    const offset = Number(info.slave_repl_offset ?? info.master_repl_offset ?? 0);
    return { runId: info.run_id, replicationId: info.master_replid, offset };
  });
  return { lastSeen, isLastSeenDenied: false };
}

/**
 * Asks those Sentinels again that have refused the apps' user.
 * @param {SentinelFacts[]} sentinels
 * @param {AppOptions} operator options with the operator's credentials
 */
async function completeLastSeen(sentinels, operator) {
  const askAgain = async (/** @type {SentinelFacts} */ sentinel) => {
    const { client } = await dial({ ...fromText(sentinel.address), ...sentinelAccess(operator) });
    if (!client) return;
    const found = await readLastSeen(client, String(operator.name)).finally(() => client.disconnect());
    if (found.lastSeen) Object.assign(sentinel, found);
  };
  await Promise.all(sentinels.filter(({ isLastSeenDenied }) => isLastSeenDenied).map(askAgain));
}

module.exports = { completeLastSeen, readLastSeen };
