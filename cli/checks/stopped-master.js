'use strict';

// Tells from the facts whether the master has stopped, and whether a promotion would keep its writes.

const { isIP } = require('node:net');
const { fromText } = require('../shared/address');
const { UNREACHABLE_CODE, exclusionOf, isLost, isReachedBySentinels } = require('../facts/server-state');

/** @import { DataPosition, Facts, NodeFacts, ReplicaFacts, SentinelFacts } from '../facts/types' */
/** @typedef {Partial<NodeFacts> & {priority: number, view: ReplicaFacts}} Choice */

/** A replica counts whole seconds, with a clock that it reads ten times a second. */
const LINK_TIME_ERROR_MS = 1200;

/**
 * The Sentinels flag a master only after down-after-milliseconds, so this does not wait for them.
 * @param {Facts} facts
 * @returns {NodeFacts | undefined} the Sentinels' master, if it has stopped or hangs
 */
function stoppedMaster({ sentinels, nodes }) {
  const master = nodes.find(({ expected }) => expected === 'master');
  if (!master || master.reach.ok || master.loading) return undefined;
  const { code = '' } = master.reach;

  const links = nodes.flatMap(({ link }) => link ?? []);
  const isMissed =
    !isReachedBySentinels(sentinels, master.address) || (links.length > 0 && !links.includes('up'));
  if (UNREACHABLE_CODE.test(code)) return isMissed ? master : undefined;

  // A proxy in front of a stopped master, such as Docker's, accepts connections and closes them.
  const isFlagged = sentinels.some((sentinel) => sentinel.master && isLost(sentinel.master));
  return isFlagged && /^(?:ECONNRESET|EPIPE)$/.test(code) ? master : undefined;
}

/**
 * A Sentinel reads the priorities again before it selects.
 * @param {SentinelFacts} sentinel
 * @param {NodeFacts[]} nodes
 * @returns {Choice | undefined} the replica that this Sentinel would promote
 */
function choiceOf(sentinel, nodes) {
  return (sentinel.replicas ?? [])
    .map((view) => {
      const node = nodes.find(({ address }) => address === view.address);
      return { ...node, view, priority: node?.priority ?? view.priority };
    })
    .filter(({ view, priority }) => !exclusionOf({ ...view, priority }, sentinel))
    .sort((a, b) => a.priority - b.priority || (b.offset ?? 0) - (a.offset ?? 0))[0];
}

/**
 * @param {Choice} replica
 * @param {Facts} facts
 * @returns {boolean} whether it is set to replicate from the master, which it may know by another name
 */
function followsMaster({ role, follows }, { nodes: [master, ...others] }) {
  if (!follows || follows === master.address) return role !== 'master';
  const [one, other] = [follows, master.address].map(fromText);
  const mayBeAlias = one.port === other.port && !(isIP(one.host) && isIP(other.host));
  return mayBeAlias && !others.some(({ address }) => address === follows);
}

/**
 * @param {Choice} replica
 * @param {Facts} facts
 * @returns {boolean} whether it had its link when the master last replied to a Sentinel
 */
function hasKeptLink({ link, secondsWithoutLink, offsetReadAt = 0, view }, { sentinels, nodes }) {
  if (link === 'up') return true;
  // If the replica has had no link since its start, this is negative, or in Redis 6.2 the time since 1970.
  const downFor = secondsWithoutLink === undefined ? (view.linkDownFor ?? -1) : secondsWithoutLink * 1000;
  const silences = sentinels.flatMap(({ names, master }) =>
    names === nodes[0].address && master && !master.hasNeverReplied
      ? master.silence + Math.max(0, offsetReadAt - (master.readAt ?? offsetReadAt))
      : []
  );
  return downFor >= 0 && silences.length > 0 && downFor <= Math.min(...silences) + LINK_TIME_ERROR_MS;
}

/**
 * @param {Choice} replica
 * @param {DataPosition} other a node without replicated data reports the offset 0 or 1
 * @returns {boolean} whether the other node has writes that the replica lacks
 */
function lacksWritesOf(
  { replicationId, offset, previousHistory },
  { replicationId: id, offset: wanted = 0 }
) {
  if (offset === undefined || wanted <= 1) return false;
  if (id === replicationId) return wanted > offset;
  return !previousHistory || id !== previousHistory.id || wanted > previousHistory.offset;
}

/**
 * @param {Facts} facts with a stopped master
 * @returns {SentinelFacts[]} the Sentinels that can promote a replica with the master's writes. There are none if any
 *   Sentinel might promote another replica
 */
function safeLeaders(facts) {
  const { nodes, sentinels } = facts;
  const monitoring = sentinels.filter(({ names }) => names === nodes[0].address);
  if (monitoring.some(({ master, replicas = [] }) => (master?.replicas ?? 0) > replicas.length)) return [];

  const lastSeen = monitoring.flatMap(({ lastSeen = [] }) => lastSeen);
  const positions = [...nodes, ...lastSeen.filter((one) => !nodes.some(({ runId }) => runId === one.runId))];
  const isCurrent = (/** @type {Choice} */ replica) =>
    !replica.loading &&
    followsMaster(replica, facts) &&
    hasKeptLink(replica, facts) &&
    !positions.some((other) => lacksWritesOf(replica, other));

  const choices = monitoring.map((sentinel) => choiceOf(sentinel, nodes));
  return choices.every((choice) => !choice || isCurrent(choice))
    ? monitoring.filter((_, i) => choices[i])
    : [];
}

module.exports = { safeLeaders, stoppedMaster };
