'use strict';

// Tells from the facts whether the master has stopped, and which replicas may have its last writes.

const { UNREACHABLE_CODE, isAvailable, isLost, isReachedBySentinels } = require('../facts/server-state');

/** @import { Facts, NodeFacts, ReplicaFacts } from '../facts/types' */

/**
 * @typedef {object} StoppedMaster
 * @property {string} address
 * @property {NodeFacts[]} current the replicas that have kept running
 * @property {NodeFacts[]} outdated the replicas that are down, or have had no link since they started
 * @property {boolean} hasUnlisted whether it may have replicas that the Sentinels do not list
 */

/** For a replica that has had no link since its start, Redis 6.2 reports the time since 1970 instead of -1. */
const NEVER_LINKED_MS = 1e12;

/** @param {NodeFacts} node */
const isSilent = ({ reach }) => UNREACHABLE_CODE.test(reach.code ?? '');

/** @param {ReplicaFacts} view */
const hasNeverLinked = ({ linkDownFor = 0 }) => linkDownFor < 0 || linkDownFor > NEVER_LINKED_MS;

/**
 * @param {NodeFacts} replica
 * @param {Facts} facts
 */
function isOutdated(replica, { sentinels }) {
  const views = sentinels.flatMap(({ replicas = [] }) =>
    replicas.filter((one) => one.address === replica.address)
  );
  if (isSilent(replica)) return !views.every(isAvailable);
  return replica.link === 'down' && views.some(hasNeverLinked);
}

/**
 * The Sentinels flag a master only after down-after-milliseconds, so this does not wait for them.
 * @param {NodeFacts} master
 * @param {Facts} facts
 */
function hasStopped(master, { sentinels, nodes }) {
  if (master.reach.ok || master.loading) return false;
  // A proxy in front of a stopped master, such as Docker's, accepts connections and closes them.
  if (!isSilent(master)) {
    const isFlagged = sentinels.some((sentinel) => sentinel.master && isLost(sentinel.master));
    return isFlagged && /^(?:ECONNRESET|EPIPE)$/.test(master.reach.code ?? '');
  }

  const links = nodes.flatMap(({ link }) => link ?? []);
  return !isReachedBySentinels(sentinels, master.address) || (links.length > 0 && !links.includes('up'));
}

/**
 * @param {Facts} facts
 * @returns {StoppedMaster | undefined} undefined unless the Sentinels' master has stopped, and may have a replica
 */
function stoppedMaster(facts) {
  const { nodes, sentinels } = facts;
  const master = nodes.find(({ expected }) => expected === 'master');
  if (!master || !hasStopped(master, facts)) return undefined;

  const replicas = nodes.filter((node) => node !== master);
  const counts = sentinels.flatMap(
    (sentinel) => sentinel.master?.replicas ?? sentinel.replicas?.length ?? []
  );
  const hasUnlisted = counts.length === 0 || Math.max(...counts) > replicas.length;
  if (replicas.length === 0 && !hasUnlisted) return undefined;

  const outdated = replicas.filter((replica) => isOutdated(replica, facts));
  const current = replicas.filter((replica) => !outdated.includes(replica));
  return { address: master.address, current, outdated, hasUnlisted };
}

module.exports = { stoppedMaster };
