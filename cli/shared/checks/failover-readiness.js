'use strict';

const { fromText, isLoopback } = require('../address');
const { consequenceIf, counted, findingsAbout } = require('../finding');
const { isSentinel, majorityOf, majorityText } = require('./majority');
const { candidateFor, isFailoverNear, isLost, lacksInfo } = require('../server-state');
const { FAILOVER_NEAR, resetAdvice } = require('./connection-errors');

const { advisory, ok, warning, failoverFailure } = findingsAbout('failover');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../types').SentinelFacts} SentinelFacts */

/** Calls fail at least for this time when a master dies, so a longer one is probably a mistake. */
const LONG_DOWN_AFTER_MS = 10_000;
/** With a shorter time, a busy machine, a fork or the promotion itself looks like a failure. */
const SHORT_DOWN_AFTER_MS = 1000;
/** The value in docs/operations/redis.conf, which explains it. */
const SYNC_DELAY_SECONDS = 1;

/**
 * @param {SentinelFacts[]} sentinels
 * @param {SentinelFacts[]} monitoring
 * @returns {Finding}
 */
function checkMajority(sentinels, monitoring) {
  const { reachable, all, quorum, majority, needed } = majorityOf(sentinels);
  const seen = `${majorityText(sentinels)} (quorum ${quorum}, majority ${majority})`;
  if (quorum > all) {
    return failoverFailure(
      'quorum-too-large',
      `${seen}: the quorum is larger than the number of Sentinels`,
      `Lower the quorum on each Sentinel: SENTINEL SET <name> quorum ${majority}.`
    );
  }
  if (reachable < needed) {
    return consequenceIf(
      sentinels.some((sentinel) => !isSentinel(sentinel)),
      failoverFailure(
        'no-majority',
        seen,
        `Restore the missing Sentinels. ${resetAdvice('one', isFailoverNear(sentinels))}`
      )
    );
  }
  const [denied] = monitoring.filter(({ quorumCheck }) => quorumCheck?.ok === false);
  if (denied) {
    return failoverFailure(
      'quorum-check',
      `${denied.address} could not start a failover: ${denied.quorumCheck?.message}`,
      'The Sentinels cannot reach each other: check their ports, credentials and TLS.'
    );
  }
  return ok('majority', seen);
}

/**
 * @param {SentinelFacts[]} monitoring
 * @param {number} all
 * @returns {Finding[]}
 */
function checkSentinelCount(monitoring, all) {
  if (all < 3) {
    return [
      warning(
        'too-few-sentinels',
        `only ${counted(all, 'Sentinel')}: if one fails, no majority is left for a failover`,
        'Run three Sentinels on three machines.'
      )
    ];
  }
  if (all % 2 === 0) {
    return [
      warning(
        'even-sentinels',
        `${all} Sentinels tolerate the loss of ${Math.floor((all - 1) / 2)}, no more than ${all - 1} would`,
        'Run an odd number of Sentinels.'
      )
    ];
  }
  return monitoring.some(({ master }) => master?.quorum === 1)
    ? [
        warning(
          'quorum-of-one',
          'quorum 1: a single Sentinel with a network problem can start a failover',
          'Set the quorum to 2.'
        )
      ]
    : [];
}

/**
 * @param {SentinelFacts[]} sentinels
 * @returns {Finding[]}
 */
function checkSentinelHosts(sentinels) {
  const hosts = sentinels.filter(isSentinel).map(({ address }) => fromText(address).host);
  const shared = hosts.filter((host, i) => !isLoopback(host) && hosts.indexOf(host) !== i);
  if (shared.length === 0) return [];
  return [
    warning(
      'sentinels-share-a-host',
      `several Sentinels run on ${[...new Set(shared)].join(', ')}`,
      'These Sentinels would fail together. Run each on its own machine (in Kubernetes, use an anti-affinity rule).'
    )
  ];
}

/**
 * @param {SentinelFacts[]} monitoring
 * @returns {Finding[]}
 */
function checkDownAfter(monitoring) {
  const [downAfter] = monitoring.flatMap(({ master }) => (master ? [master.downAfter] : []));
  if (downAfter === undefined) return [];
  if (downAfter > LONG_DOWN_AFTER_MS) {
    return [
      warning(
        'down-after-long',
        `down-after-milliseconds ${downAfter}: calls fail for ${downAfter / 1000} s before a failover begins`,
        'Run SENTINEL SET <name> down-after-milliseconds 3000 on each Sentinel, and set the same value in sentinel.conf.'
      )
    ];
  }
  if (downAfter < SHORT_DOWN_AFTER_MS) {
    return [
      warning(
        'down-after-short',
        `down-after-milliseconds ${downAfter}: a short stall of the master causes a failover, and can make a planned failover lose writes`,
        'Run SENTINEL SET <name> down-after-milliseconds 3000 on each Sentinel, and set the same value in sentinel.conf. Do not go below 1000.'
      )
    ];
  }
  return [];
}

/**
 * @param {SentinelFacts[]} monitoring
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkCandidates(monitoring, facts) {
  const [best] = monitoring.toSorted((a, b) => (b.replicas?.length ?? -1) - (a.replicas?.length ?? -1));
  if (!best.replicas) return [];
  const isCandidate = candidateFor(best);
  const loading = facts.nodes.filter((node) => node.loading || node.syncing).map(({ address }) => address);
  const ready = best.replicas.filter(({ address }) => !loading.includes(address));
  const usable = ready.filter(isCandidate);
  const lost = ready.filter((replica) => !isCandidate(replica));
  if (ready.length === 0 && best.replicas.length > 0) {
    const text = 'no replica can be promoted until one has loaded its data';
    return [consequenceIf(true, failoverFailure('no-candidate', text, 'Wait until loading has finished.'))];
  }
  const reasons = lost.map((replica) => `${replica.address} ${obstacle(replica, facts)[0]}`).join('; ');
  const remedies = [...new Set(lost.map((replica) => obstacle(replica, facts)[1]))].join(' ');
  if (usable.length === 0) {
    return [
      failoverFailure(
        'no-candidate',
        `no replica can be promoted: ${best.replicas.length === 0 ? 'there is none' : reasons}`,
        remedies || 'Add a replica (replicaof).'
      )
    ];
  }
  const findings = [ok('candidates', `${counted(usable.length, 'replica')} can be promoted`)];
  if (lost.length > 0) {
    findings.push(
      warning('replica-lost', `${counted(lost.length, 'replica')} cannot be promoted: ${reasons}`, remedies)
    );
  }
  return findings;
}

/**
 * @param {import('../types').ReplicaFacts} replica that cannot be promoted
 * @param {Facts} facts
 * @returns {[reason: string, remedy: string]}
 */
function obstacle(replica, { nodes, sentinels }) {
  const node = nodes.find(({ address }) => address === replica.address);
  if (isLost(replica) && node?.reach.ok) {
    return [
      'is running, but the Sentinels cannot reach it or authenticate to it',
      'If this persists, check "sentinel auth-pass", "sentinel auth-user" and the TLS settings in each sentinel.conf, and the firewall between the servers.'
    ];
  }
  if (isLost(replica))
    return ['is down', `Start the replica. ${resetAdvice('it', isFailoverNear(sentinels))}`];
  if (lacksInfo(replica))
    return [
      "does not reply to the Sentinels' INFO",
      "Allow INFO for the Sentinels' user, and do not rename it."
    ];
  if (replica.priority === 0)
    return [
      'has replica-priority 0',
      'To allow its promotion, run CONFIG SET replica-priority 100 on the replica.'
    ];
  if (node?.role === 'master') return ['still reports role master', FAILOVER_NEAR];
  return [
    'is not connected to its master',
    'The replica is running but not replicating. Check its log, the free space on its disk, masteruser, masterauth and the TLS settings.'
  ];
}

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkSyncDelay({ nodes }) {
  const delayed = nodes.filter(({ syncDelay = 0 }) => syncDelay > SYNC_DELAY_SECONDS);
  if (delayed.length === 0) return [];
  const seconds = Math.max(...delayed.map(({ syncDelay = 0 }) => syncDelay));
  return [
    advisory(
      'sync-delay',
      `repl-diskless-sync-delay ${seconds} on ${delayed.map(({ address }) => address).join(', ')}: after a failover, the master may have no replica for ${seconds} s, which stops writes under waitReplicas or min-replicas-to-write`,
      `Run CONFIG SET repl-diskless-sync-delay ${SYNC_DELAY_SECONDS} and CONFIG REWRITE on every node.`
    )
  ];
}

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkFailoverReadiness(facts) {
  const { configuration, sentinels } = facts;
  if (configuration.mode === 'standalone') {
    if (!configuration.node) return [];
    if (configuration.isProxy) return [ok('proxy', 'this address is the proxy, which follows the Sentinels')];
    return [ok('standalone', 'no Sentinels and no failover: this Redis is a single point of failure')];
  }
  const monitoring = sentinels.filter(({ names }) => names);
  if (monitoring.length === 0) return [];
  return [
    checkMajority(sentinels, monitoring),
    ...checkSentinelCount(monitoring, majorityOf(sentinels).all),
    ...checkSentinelHosts(sentinels),
    ...checkDownAfter(monitoring),
    ...checkCandidates(monitoring, facts),
    ...checkSyncDelay(facts)
  ];
}

module.exports = { checkFailoverReadiness };
