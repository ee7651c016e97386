'use strict';

const { lagOf } = require('../../../facts/replica-lag');
const { doubtful, faulty, healthy } = require('./row');

/** @typedef {import('../../../facts/types').Facts} Facts */
/** @typedef {import('../../../facts/types').NodeFacts} NodeFacts */
/** @typedef {import('./row').State} State */

/** The units of a duration, with their length in seconds. */
const UNITS = /** @type {const} */ ([
  ['d', 86_400],
  ['h', 3600],
  ['min', 60]
]);

/** @param {number} seconds */
function durationText(seconds) {
  const [unit, length] = UNITS.find(([, length]) => seconds >= 2 * length) ?? ['s', 1];
  return `${Math.floor(seconds / length)} ${unit}`;
}

/** @param {number} bytes */
function sizeText(bytes) {
  if (bytes >= 2 ** 20) return `${Math.round(bytes / 2 ** 20)} MB`;
  return bytes >= 1024 ? `${Math.round(bytes / 1024)} kB` : `${bytes} bytes`;
}

/**
 * @param {NodeFacts} replica whose link is up
 * @param {NodeFacts | undefined} master
 * @param {Facts} facts
 * @returns {State}
 */
function lagState(replica, master, facts) {
  const entry = master?.replicas?.find(({ address }) => address === replica.address);
  if (entry && entry.state !== 'online') return doubtful('syncing');

  const lag = lagOf(replica.address, master, facts);
  if (!lag) return doubtful('link up, lag unknown');
  if (lag.silentSeconds) return doubtful(`lags ${durationText(lag.silentSeconds)} behind`);
  return lag.bytes > 0 ? doubtful(`lags ${sizeText(lag.bytes)} behind`) : healthy('in sync');
}

/**
 * @param {NodeFacts} replica that has replied
 * @param {NodeFacts | undefined} master the node that it should follow
 * @param {Facts} facts
 * @returns {State}
 */
function replicaState(replica, master, facts) {
  const { address, follows, link, syncing } = replica;
  const [latestView] = facts.sentinels
    .flatMap(({ replicas = [] }) => replicas.filter((one) => one.address === address && !one.isUnidentified))
    .sort((a, b) => (a.infoAge ?? 0) - (b.infoAge ?? 0));
  const isLinkDown = link ? link !== 'up' : latestView?.link === 'err';

  // The replica may know its master by another address than the Sentinels do.
  const isListed =
    master?.followers?.includes(address) || master?.replicas?.some((one) => one.address === address);
  if (follows && (replica === master || (follows !== master?.address && !isListed))) {
    const remark = syncing ? ', syncing' : ', link down';
    return faulty(`follows ${follows}${isLinkDown ? remark : ''}`);
  }

  if (syncing) return doubtful('syncing');
  if (isLinkDown) {
    const seconds = (latestView?.linkDownFor ?? 0) / 1000;
    return faulty(seconds >= 1 ? `link down for ${durationText(seconds)}` : 'link down');
  }
  return link ? lagState(replica, master, facts) : doubtful('unknown');
}

module.exports = { replicaState };
