'use strict';

/** @typedef {import('../types').SentinelFacts} SentinelFacts */

/** @param {SentinelFacts} sentinel */
const isSentinel = ({ reach, role }) => reach.ok && (role === undefined || role === 'sentinel');

/**
 * Counts the Sentinels, and how many of them a failover needs.
 * @param {SentinelFacts[]} sentinels
 * @returns {{reachable: number, all: number, quorum: number, majority: number, needed: number}} `all` includes
 *   those that are down
 */
function majorityOf(sentinels) {
  const monitoring = sentinels.filter(({ names }) => names);
  const voters = monitoring.map(({ master, peers }) => (master?.otherSentinels ?? peers?.length ?? 0) + 1);
  // Prefer the Sentinels' own count, because an unreachable entry in the configured list may be a typo.
  const all = voters.some((count) => count > 1) ? Math.max(monitoring.length, ...voters) : sentinels.length;
  const quorum = Math.max(0, ...monitoring.map(({ master }) => master?.quorum ?? 0));
  const majority = Math.floor(all / 2) + 1;
  const reachable = sentinels.filter(isSentinel).length;
  return { reachable, all, quorum, majority, needed: Math.max(quorum, majority) };
}

module.exports = { isSentinel, majorityOf };
