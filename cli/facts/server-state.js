'use strict';

// Interprets what Sentinels and nodes report. Sentinel flags are compared as whole words, because `master_down`
// on a replica does not mean that the replica is down.

/** @typedef {import('./types').MonitoredInstance} MonitoredInstance */
/** @typedef {import('./types').SentinelFacts} SentinelFacts */
/** @typedef {import('./types').ReplicaFacts} ReplicaFacts */

/** The codes of errors in which nothing replied, so the address itself may be wrong. */
const UNREACHABLE_CODE = /^(?:ECONNREFUSED|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|ENOTFOUND|EAI_AGAIN)$/;

const DOWN_FLAGS = new Set(['s_down', 'o_down', 'disconnected']);
const FAILOVER_FLAGS = new Set(['failover_in_progress', 'force_failover', 'coordinated_failover']);

/** Sentinels send a PING each second. */
const MAX_PING_AGE_MS = 2000;
/** Sentinels do not promote a replica that has missed five. */
const MAX_SILENCE_MS = 5000;
/** Sentinels send INFO every ten seconds, and do not promote a replica that has missed three. */
const MAX_INFO_AGE_MS = 30_000;
/** Sentinels promote a replica whose link broke at most this multiple of down-after-milliseconds before `s_down`. */
const LINK_DOWN_FACTOR = 10;

/**
 * @param {Pick<MonitoredInstance, 'flags'>} instance
 * @returns {boolean} whether the Sentinel cannot reach the instance
 */
const isLost = ({ flags }) => flags.some((flag) => DOWN_FLAGS.has(flag));

/**
 * @param {MonitoredInstance} instance
 * @returns {boolean} whether the instance replied to a recent PING
 */
const isResponding = (instance) => !isLost(instance) && instance.silence < MAX_PING_AGE_MS;

/**
 * @param {MonitoredInstance} instance
 * @returns {boolean} whether the Sentinel can count on the instance in a failover
 */
const isAvailable = (instance) => !isLost(instance) && !(instance.silence > MAX_SILENCE_MS);

/**
 * @param {MonitoredInstance} master
 * @returns {string[]} the flags that indicate a current or imminent failover
 */
const signsOfFailover = ({ flags }) =>
  flags.filter((flag) => DOWN_FLAGS.has(flag) || FAILOVER_FLAGS.has(flag));

/**
 * @param {SentinelFacts[]} sentinels
 * @returns {boolean}
 */
const isFailoverNear = (sentinels) =>
  sentinels.some(({ master }) => master !== undefined && signsOfFailover(master).length > 0);

/** @param {SentinelFacts[]} sentinels */
const isFailoverInProgress = (sentinels) =>
  sentinels.some(({ master }) => master?.flags.some((flag) => FAILOVER_FLAGS.has(flag)));

/**
 * @param {{address: string, runId?: string}} one
 * @param {{address: string, runId?: string}} other
 */
const isSameProcess = (one, other) =>
  one.address === other.address || (one.runId !== undefined && one.runId === other.runId);

/**
 * The rule of `sentinelSelectSlave` in sentinel.c.
 * @param {ReplicaFacts} replica as the Sentinel sees it
 * @param {SentinelFacts} sentinel
 * @returns {'unavailable' | 'no-info' | 'priority' | 'link-too-old' | undefined} why it would not select that replica
 */
function exclusionOf(replica, { master }) {
  const { infoAge = 0, isUnidentified, priority, link, linkDownFor = 0 } = replica;
  if (!isAvailable(replica)) return 'unavailable';
  if (isUnidentified || infoAge > MAX_INFO_AGE_MS) return 'no-info';
  if (!(priority > 0)) return 'priority';

  // `link` can be newer than `linkDownFor`, which a Sentinel reads again before it selects.
  const maxLinkDown = master ? (master.flaggedFor ?? 0) + LINK_DOWN_FACTOR * master.downAfter : Infinity;
  return link !== 'ok' && linkDownFor > maxLinkDown ? 'link-too-old' : undefined;
}

/**
 * A replica without a link misses writes, unless the master is down too.
 * @param {ReplicaFacts} replica
 * @param {SentinelFacts} sentinel
 * @returns {boolean} whether that Sentinel can select the replica, and the replica is not falling behind
 */
function isCandidate(replica, sentinel) {
  const isMasterLost = sentinel.master !== undefined && isLost(sentinel.master);
  return !exclusionOf(replica, sentinel) && (replica.link === 'ok' || isMasterLost);
}

/**
 * @param {SentinelFacts[]} sentinels
 * @returns {boolean} whether a replica can be promoted, or the Sentinels may not list their replicas
 */
const hasCandidate = (sentinels) =>
  sentinels.every(({ replicas }) => !replicas) ||
  sentinels.some((sentinel) => sentinel.replicas?.some((replica) => isCandidate(replica, sentinel)));

/**
 * @param {SentinelFacts[]} sentinels
 * @param {string} address of a node or a Sentinel
 * @returns {MonitoredInstance[]} what each Sentinel that monitors the address reports about it
 */
const viewsOf = (sentinels, address) =>
  sentinels.flatMap(({ names, master, replicas = [], peers = [] }) => [
    ...(master && names === address ? [master] : []),
    ...[...replicas, ...peers].filter((instance) => instance.address === address)
  ]);

/**
 * @param {SentinelFacts[]} sentinels
 * @param {string} address of a node or a Sentinel
 * @returns {boolean} whether every Sentinel that monitors the address can reach it
 */
function isReachedBySentinels(sentinels, address) {
  const seen = viewsOf(sentinels, address);
  return seen.length > 0 && seen.every(isResponding);
}

/**
 * @param {import('./types').NodeFacts} master
 * @returns {number | undefined} undefined if INFO and ROLE are denied
 */
const onlineReplicas = ({ replicas, replicasInRole }) =>
  replicas?.filter(({ state }) => state === 'online').length ?? replicasInRole;

/** @param {Partial<import('./types').NodeFacts>} node */
const isNearMaxClients = ({ clients = 0, maxClients = 0 }) => maxClients > 0 && clients > maxClients * 0.8;

/**
 * Detects a cluster or a sharding proxy. If INFO does not show it, the error replies do.
 * @param {import('./types').NodeFacts} node
 */
const isCluster = ({ cluster, failed }) =>
  cluster || /\b(?:MOVED|CLUSTERDOWN|CROSSSLOT)\b/.test(failed?.message ?? '');

/**
 * @param {import('./types').NodeFacts} node
 * @returns {string | undefined} the error code of the test write, or TIMEOUT, unless it was the ACL that denied it
 */
function writeErrorCode({ write, isWriteUnanswered }) {
  if (write === undefined || write === 'OK' || write.startsWith('NOPERM')) return undefined;
  return isWriteUnanswered ? 'TIMEOUT' : write.split(' ')[0];
}

/**
 * A port that expects plain text may also leave a TLS handshake unanswered, so that needs further evidence.
 * @param {{reach: import('../connection/types').Reach} | undefined} server
 * @returns {boolean} whether it accepts connections, but does not reply
 */
const isHung = (server) =>
  server?.reach.code === 'ETIMEDOUT' && /^(?:login|tls)$/.test(server.reach.failedStep ?? '');

/**
 * @param {SentinelFacts[]} sentinels
 * @returns {boolean} whether no Sentinel replies, not even with an error
 */
const areAllUnreachable = (sentinels) =>
  sentinels.length > 0 && sentinels.every(({ reach }) => UNREACHABLE_CODE.test(reach.code ?? ''));

module.exports = {
  UNREACHABLE_CODE,
  areAllUnreachable,
  exclusionOf,
  hasCandidate,
  isAvailable,
  isCandidate,
  isCluster,
  isHung,
  isNearMaxClients,
  isFailoverInProgress,
  isFailoverNear,
  isLost,
  isReachedBySentinels,
  isResponding,
  isSameProcess,
  onlineReplicas,
  signsOfFailover,
  viewsOf,
  writeErrorCode
};
