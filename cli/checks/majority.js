'use strict';

const { counted } = require('../terminal/text');

/** @typedef {import('../facts/types').SentinelFacts} SentinelFacts */

/** @param {SentinelFacts} sentinel */
const isSentinel = ({ reach, role }) => reach.ok && (role === undefined || role === 'sentinel');

/**
 * A Sentinel votes only on the failover of a master that it monitors.
 * @param {SentinelFacts} sentinel
 */
const canVote = (sentinel) => isSentinel(sentinel) && sentinel.names !== null;

/**
 * Counts the Sentinels, and how many of them a failover needs.
 * @param {SentinelFacts[]} sentinels
 * @returns {{reachable: number, all: number, quorum: number, majority: number, needed: number}} `reachable`
 *   counts those that can vote, and `all` includes those that are down
 */
function majorityOf(sentinels) {
  const monitoring = sentinels.filter(({ names }) => names);
  const voters = monitoring.map(({ master, peers }) => (master?.otherSentinels ?? peers?.length ?? 0) + 1);
  const possible = sentinels.filter((sentinel) => canVote(sentinel) || !sentinel.reach.ok);

  // Prefer the Sentinels' own count, because an unreachable entry in the configured list may be a typo.
  const all = voters.some((count) => count > 1) ? Math.max(monitoring.length, ...voters) : possible.length;

  const quorum = Math.max(0, ...monitoring.map(({ master }) => master?.quorum ?? 0));
  const majority = Math.floor(all / 2) + 1;
  const reachable = sentinels.filter(canVote).length;
  return { reachable, all, quorum, majority, needed: Math.max(quorum, majority) };
}

/**
 * @param {SentinelFacts[]} sentinels
 * @returns {string} how many Sentinels can vote, and how many a failover needs
 */
function majorityText(sentinels) {
  const { reachable, all, needed } = majorityOf(sentinels);
  const monitor = sentinels.some(({ names }) => names === null) ? ' and monitor the master' : '';
  return `${reachable} of ${counted(all, 'Sentinel')} can be reached${monitor}, and a failover needs ${needed}`;
}

module.exports = { isSentinel, majorityOf, majorityText };
