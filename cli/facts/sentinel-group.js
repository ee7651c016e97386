'use strict';

// Determines the members of the Sentinel group. The configured list may be incomplete, contain duplicates, or
// include Sentinels of another deployment.

const { fromText, toText } = require('../shared/address');
const { addressesOf } = require('../connection/local-sockets');
const { collectSentinel } = require('./sentinel');

/** @import { AppOptions } from '../connection/types' */
/** @typedef {import('./types').SentinelFacts} SentinelFacts */

/**
 * Merges entries with the same run id, because one Sentinel has one vote however many addresses it has.
 * @param {SentinelFacts[]} sentinels
 * @returns {SentinelFacts[]}
 */
function distinct(sentinels) {
  /** @type {SentinelFacts[]} */
  const found = [];
  for (const sentinel of sentinels) {
    const { id, address } = sentinel;
    const same = found.find((other) => other.address === address || (id !== undefined && other.id === id));
    if (same) same.repeated = [...(same.repeated ?? []), address];
    else found.push(sentinel);
  }
  return found;
}

/**
 * Sentinels know each other by id and IP address, but configurations may use host names.
 * @param {SentinelFacts} sentinel
 * @returns {Promise<(peer: import('./types').PeerFacts) => boolean>} whether a peer is this Sentinel
 */
async function peerMatcher({ address, id }) {
  const { host, port } = fromText(address);
  const addresses = [host, ...(await addressesOf(host))].map((one) => toText({ host: one, port }));
  return (peer) => peer.id === id || addresses.includes(peer.address);
}

/**
 * A foreign Sentinel reports a different master than the majority, and is not a peer of that majority.
 * @param {SentinelFacts[]} named
 * @param {(one: SentinelFacts, other: SentinelFacts) => boolean} knows
 */
function foreignSentinels(named, knows) {
  const monitoring = named.filter(({ names, peers }) => names && peers);
  const groups = monitoring.map((one) =>
    named.filter((other) => other.names === one.names || knows(one, other) || knows(other, one))
  );
  const [largest] = groups.toSorted((a, b) => b.length - a.length);
  return monitoring.filter((one, i) => !largest.includes(one) && groups[i].length < largest.length);
}

/**
 * @param {AppOptions} options of the app
 * @returns {Promise<{sentinels: SentinelFacts[], strangers: SentinelFacts[]}>}
 */
async function collectGroup(options) {
  const ask =
    (/** @type {boolean} */ configured) => (/** @type {import('../shared/types').Address} */ address) =>
      collectSentinel(address, options, configured);
  const listed = distinct(await Promise.all((options.sentinels ?? []).map(ask(true))));

  // Set aside the listed Sentinels that belong to another deployment.
  const matchers = await Promise.all(listed.map(peerMatcher));
  const matcherOf = (/** @type {SentinelFacts} */ one) => matchers[listed.indexOf(one)];
  const strangers = foreignSentinels(listed, ({ peers = [] }, other) => peers.some(matcherOf(other)));
  const members = listed.filter((one) => !strangers.includes(one));

  // Ask the Sentinels that the members know, but that the list lacks.
  const peers = members.flatMap(({ peers = [] }) => peers);
  const unlisted = peers
    .filter((peer) => !matchers.some((matches) => matches(peer)))
    .map(({ address }) => address);
  const others = await Promise.all([...new Set(unlisted)].map(fromText).map(ask(false)));

  // An unreachable entry may be an unreachable peer under another name. So it counts as unknown to the others
  // only if all unlisted peers reply.
  const areAllPeersReachable = peers.length > 0 && others.every(({ reach }) => reach.ok);
  if (areAllPeersReachable)
    for (const one of members) if (!one.reach.ok && !peers.some(matcherOf(one))) one.unknownToOthers = true;

  return { sentinels: [...members, ...others], strangers };
}

module.exports = { collectGroup };
