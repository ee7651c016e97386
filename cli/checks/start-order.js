'use strict';

// While the master is down, the order in which servers start decides whether writes are lost:
// - A master that has crashed loads its last snapshot, and its replicas copy that older data.
// - A Sentinel that has just started rejects a replica whose link has been down for long, but accepts one that has not
//   had a link since its own start, however old its data is.

const { DOCS } = require('../shared/docs');
const { isAvailable, isFailoverInProgress, lacksInfo } = require('../facts/server-state');
const { nameArgument } = require('./commands');
const { majorityOf } = require('./majority');
const { stoppedMaster } = require('./stopped-master');

/** @import { Facts, NodeFacts, ReplicaFacts, SentinelFacts } from '../facts/types' */
/** @import { StoppedMaster } from './stopped-master' */
/** @import { Finding, FindingId } from './types' */

/** @type {FindingId[]} the findings that may advise starting a server, or come first while the master is down */
const ABOUT_STOPPED_SERVERS = [
  'no-candidate',
  'no-majority',
  'node-unreachable',
  'promoted-lacks-data',
  'replica-lost',
  'replica-unreachable',
  'sentinel-misses-peers',
  'sentinel-unreachable',
  'sentinels-disagree'
];

/** A Sentinel selects a replica whose link broke at most this multiple of down-after-milliseconds before the master. */
const LINK_DOWN_FACTOR = 10;

const REASON = 'it would load older data from its disk, and the replicas would copy that data';

/** @param {{address: string}[]} servers */
const listOf = (servers) => servers.map(({ address }) => address).join(' and ');

/**
 * @param {string} replica its address
 * @returns {string} how to give a stopped master the data of that replica
 */
const copyStep = (replica) =>
  `run SAVE on ${replica}, and replace the stopped server's dump.rdb with that file. ` +
  'Redis loads it only with appendonly no.';

/**
 * @param {string} replica the address of a new node
 * @returns {string} the advice for an old Redis that has stopped while failovers are off
 */
const oldRedisAdvice = (replica) =>
  `Do not start the old Redis yet, unless it saved its data at a clean shutdown: ${REASON}. ` +
  `First ${copyStep(replica)} ` +
  'Start it again after that, for example with sudo systemctl enable --now redis-server on its host.';

/**
 * @param {SentinelFacts} sentinel
 * @param {NodeFacts[]} nodes
 * @returns {ReplicaFacts[]} those that it could promote if their priority allows it. It reads the priorities again first
 */
function selectableBy({ master, replicas = [] }, nodes) {
  const maxLinkDown = master ? master.silence + LINK_DOWN_FACTOR * master.downAfter : Infinity;
  return replicas.flatMap((view) => {
    const node = nodes.find(({ address }) => address === view.address);
    const isSelectable =
      node && isAvailable(view) && !lacksInfo(view) && (view.linkDownFor ?? 0) <= maxLinkDown;
    return isSelectable ? { ...view, priority: node.priority ?? view.priority } : [];
  });
}

/**
 * A Sentinel compares priorities before it compares offsets.
 * @param {ReplicaFacts[]} current
 * @param {ReplicaFacts[]} outdated
 * @returns {string[]} the steps after which it selects a current replica
 */
function prioritySteps(current, outdated) {
  const allowed = current.filter(({ priority }) => priority > 0);
  const best = allowed.length > 0 ? Math.min(...allowed.map(({ priority }) => priority)) : 100;
  const preferred = outdated.filter(({ priority }) => priority > 0 && priority < best);

  const steps = [];
  if (preferred.length > 0)
    steps.push(
      `Run CONFIG SET replica-priority 0 on ${listOf(preferred)}, which the Sentinels would prefer.`
    );
  if (allowed.length === 0)
    steps.push(`To allow a promotion, run CONFIG SET replica-priority ${best} on ${listOf(current)}.`);
  return steps;
}

/**
 * @param {StoppedMaster} master
 * @param {Facts} facts
 * @returns {string[]} the steps after which a replica that has kept running is the master
 */
function promotionSteps({ current, outdated }, facts) {
  const { sentinels } = facts;
  const leader = sentinels.find((sentinel) => selectableBy(sentinel, current).length > 0);
  if (!leader && current.length > 0) {
    return [
      `The Sentinels cannot promote ${listOf(current)} now. If that does not change, ${copyStep(current[0].address)}`,
      'After that, the master may start.'
    ];
  }

  const steps = leader ? prioritySteps(selectableBy(leader, current), selectableBy(leader, outdated)) : [];
  const { reachable, needed } = majorityOf(sentinels);
  if (reachable >= needed || isFailoverInProgress(sentinels))
    return [...steps, 'Wait until the Sentinels have promoted a running replica.'];

  return [
    ...steps,
    'If the master is really down, and not just cut off from this machine, ' +
      'first promote the running replica: ' +
      'run ./servers.sh install in the folder that setup wrote, ' +
      `or run SENTINEL FAILOVER ${nameArgument(facts)} ` +
      `on Sentinel ${(leader ?? sentinels.find(({ names }) => names))?.address} as an operator ` +
      `(${DOCS}/operations.md#log-in-with-redis-cli).`
  ];
}

/**
 * @param {StoppedMaster} master
 * @param {Facts} facts
 * @returns {string[]} how to get a master that has every replicated write
 */
function safeSteps(master, facts) {
  const { address, current, hasUnlisted } = master;
  if (current.length === 0 && !hasUnlisted) {
    return [
      `Start the master ${address} first, unless it has crashed and a replica has saved later writes:`,
      "redis-check-rdb shows the repl-offset of each node's dump.rdb.",
      'In that case, leave the master stopped until that replica is promoted.'
    ];
  }

  // During a migration, the apps with the old variables would not follow a failover.
  const copies = current.filter(({ migratesFrom }) => migratesFrom === address);
  if (copies.length > 0 && !copies.some(({ priority }) => priority))
    return [oldRedisAdvice(copies[0].address)];

  return [
    `Do not start or restart the master until a replica is promoted: ${REASON}.`,
    ...promotionSteps(master, facts)
  ];
}

/**
 * @param {Facts} facts
 * @returns {string | undefined} the risks and the safe steps, if starting a server now could erase writes
 */
function startOrderAdvice(facts) {
  const master = stoppedMaster(facts);
  if (!master) return undefined;

  const risk =
    'Do not start the other servers until there is a master again: ' +
    `${listOf(master.outdated)} may lack writes, and promoting such a replica erases them on all nodes.`;
  return [...(master.outdated.length > 0 ? [risk] : []), ...safeSteps(master, facts)].join(' ');
}

/**
 * Puts that advice before any other advice to start a server.
 * @param {Facts} facts
 * @param {Finding[]} findings
 * @returns {Finding[]}
 */
function withStartOrder(facts, findings) {
  const first = startOrderAdvice(facts);
  if (!first) return findings;
  return findings.map((finding) =>
    ABOUT_STOPPED_SERVERS.includes(finding.id)
      ? { ...finding, advice: `${first} ${finding.advice}` }
      : finding
  );
}

module.exports = { oldRedisAdvice, startOrderAdvice, withStartOrder };
