'use strict';

/** @typedef {import('../types').SentinelFacts} SentinelFacts */

/** @param {SentinelFacts} sentinel */
const isSentinel = ({ reach, role }) => reach.ok && (role === undefined || role === 'sentinel');

/**
 * How many Sentinels a failover needs, and how many there are.
 * @param {SentinelFacts[]} sentinels
 * @returns {{reachable: number, all: number, quorum: number, majority: number, needed: number}} `all`: dead ones included
 */
function majorityOf(sentinels) {
  const monitoring = sentinels.filter(({ names }) => names);
  const voters = monitoring.map(({ master, peers }) => (master?.otherSentinels ?? peers?.length ?? 0) + 1);
  // The Sentinels' own count holds: an entry of the list that leads nowhere may be a typing error.
  const all = voters.some((count) => count > 1) ? Math.max(monitoring.length, ...voters) : sentinels.length;
  const quorum = Math.max(0, ...monitoring.map(({ master }) => master?.quorum ?? 0));
  const majority = Math.floor(all / 2) + 1;
  const reachable = sentinels.filter(isSentinel).length;
  return { reachable, all, quorum, majority, needed: Math.max(quorum, majority) };
}

module.exports = { isSentinel, majorityOf };
