'use strict';

const { fromText, isLoopback } = require('../address');
const { consequenceIf, counted, findingsAbout } = require('../finding');
const { isSentinel, majorityOf } = require('./majority');
const { candidateFor, isFailoverNear, isLost } = require('../server-state');
const { FAILOVER_NEAR, resetAdvice } = require('./connection-errors');

const { ok, warning, failoverFailure } = findingsAbout('failover');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../types').SentinelFacts} SentinelFacts */

/** Calls fail at least for this time when a master dies, so a longer one is probably a mistake. */
const LONG_DOWN_AFTER_MS = 10_000;
/** With a shorter time, a busy machine, a fork or the promotion itself looks like a failure. */
const SHORT_DOWN_AFTER_MS = 1000;

/** @param {SentinelFacts[]} sentinels @param {SentinelFacts[]} monitoring @returns {Finding} */
function checkMajority(sentinels, monitoring) {
  const { reachable, all, quorum, majority, needed } = majorityOf(sentinels);
  const seen = `${reachable} of ${counted(all, 'Sentinel')} can be reached, ${needed} must agree to a failover (quorum ${quorum}, majority ${majority})`;
  if (quorum > all) {
    return failoverFailure(
      'quorum-too-large',
      `${seen}: there are not that many`,
      `Lower the quorum on each of them: SENTINEL SET <name> quorum ${majority}.`
    );
  }
  if (reachable < needed) {
    return consequenceIf(
      sentinels.some((sentinel) => !isSentinel(sentinel)),
      failoverFailure(
        'no-majority',
        seen,
        `Bring the missing Sentinels back. ${resetAdvice('one', isFailoverNear(sentinels))}`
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

/** @param {SentinelFacts[]} monitoring @param {number} all @returns {Finding[]} */
function checkSentinelCount(monitoring, all) {
  if (all < 3) {
    return [
      warning(
        'too-few-sentinels',
        `${counted(all, 'Sentinel')}: when one is lost, the rest cannot agree to a failover`,
        'Run three, on three machines.'
      )
    ];
  }
  if (all % 2 === 0) {
    return [
      warning(
        'even-sentinels',
        `${all} Sentinels survive the loss of ${Math.floor((all - 1) / 2)}, as ${all - 1} would`,
        'Run an odd number: the even one only adds a machine that can fail.'
      )
    ];
  }
  return monitoring.some(({ master }) => master?.quorum === 1)
    ? [
        warning(
          'quorum-of-one',
          'quorum 1: one Sentinel with a bad network can declare the master dead',
          'Set the quorum to 2.'
        )
      ]
    : [];
}

/** @param {SentinelFacts[]} sentinels @returns {Finding[]} */
function checkSentinelHosts(sentinels) {
  const hosts = sentinels.filter(isSentinel).map(({ address }) => fromText(address).host);
  const shared = hosts.filter((host, i) => !isLoopback(host) && hosts.indexOf(host) !== i);
  if (shared.length === 0) return [];
  return [
    warning(
      'sentinels-share-a-host',
      `several Sentinels run on ${[...new Set(shared)].join(', ')}`,
      'They would fail together: run each on its own machine (in Kubernetes: an anti-affinity rule).'
    )
  ];
}

/** @param {SentinelFacts[]} monitoring @returns {Finding[]} */
function checkDownAfter(monitoring) {
  const [downAfter] = monitoring.flatMap(({ master }) => (master ? [master.downAfter] : []));
  if (downAfter === undefined) return [];
  if (downAfter > LONG_DOWN_AFTER_MS) {
    return [
      warning(
        'down-after-long',
        `down-after-milliseconds ${downAfter}: calls fail for ${downAfter / 1000} s before a failover begins`,
        'SENTINEL SET <name> down-after-milliseconds 3000 on each Sentinel, and in sentinel.conf.'
      )
    ];
  }
  if (downAfter < SHORT_DOWN_AFTER_MS) {
    return [
      warning(
        'down-after-short',
        `down-after-milliseconds ${downAfter}: a short pause of the server causes a failover, also during a planned one, which then loses writes`,
        'SENTINEL SET <name> down-after-milliseconds 3000 on each Sentinel, and in sentinel.conf; 1000 is the least.'
      )
    ];
  }
  return [];
}

/** @param {SentinelFacts[]} monitoring @param {Facts} facts @returns {Finding[]} */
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
    return [consequenceIf(true, failoverFailure('no-candidate', text, 'Wait.'))];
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
      'runs, but the Sentinels cannot reach it or log in to it',
      'If this lasts, correct "sentinel auth-pass" and "sentinel auth-user" in each sentinel.conf, TLS, or the firewall between the servers.'
    ];
  }
  if (isLost(replica)) return ['is down', `Start it. ${resetAdvice('it', isFailoverNear(sentinels))}`];
  if (replica.priority === 0)
    return ['has replica-priority 0', 'If it may become the master, CONFIG SET replica-priority 100.'];
  if (node?.role === 'master') return ['still takes itself for a master', FAILOVER_NEAR];
  return [
    'has no link to its master',
    'It runs, but does not follow the master: its log says why (masteruser, masterauth, TLS).'
  ];
}

/** @param {Facts} facts @returns {Finding[]} */
function checkFailoverReadiness(facts) {
  const { configuration, sentinels } = facts;
  if (configuration.mode === 'standalone') {
    if (!configuration.node) return [];
    return [ok('standalone', 'one Redis without Sentinels: no failover, so jambonz fails with it')];
  }
  const monitoring = sentinels.filter(({ names }) => names);
  if (monitoring.length === 0) return [];
  return [
    checkMajority(sentinels, monitoring),
    ...checkSentinelCount(monitoring, majorityOf(sentinels).all),
    ...checkSentinelHosts(sentinels),
    ...checkDownAfter(monitoring),
    ...checkCandidates(monitoring, facts)
  ];
}

module.exports = { checkFailoverReadiness };
