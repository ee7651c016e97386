'use strict';

// Settings that make a failover slow or fragile. The folder failover/ decides whether one would work.

const { fromText, isLoopback } = require('../shared/address');
const { about, advisory, ok, warning } = require('./finding');
const { counted } = require('../terminal/text');
const { nameArgument } = require('./commands');
const { isSentinel, majorityOf } = require('./majority');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('./types').Finding} Finding */
/** @typedef {import('../facts/types').SentinelFacts} SentinelFacts */

/** Commands wait at least for this time when a master dies, so a longer one is probably a mistake. */
const LONG_DOWN_AFTER_MS = 10_000;
/** With a shorter time, a busy machine, a fork or the promotion itself looks like a failure. */
const SHORT_DOWN_AFTER_MS = 1000;
/** The value in docs/operations/redis.conf, which explains it. */
const SYNC_DELAY_SECONDS = 1;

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
 * @returns {string[]} the hosts with several Sentinels, except loopback addresses
 */
function sharedHosts(sentinels) {
  const hosts = sentinels.filter(isSentinel).map(({ address }) => fromText(address).host);
  return [...new Set(hosts.filter((host, i) => !isLoopback(host) && hosts.indexOf(host) !== i))];
}

/**
 * @param {SentinelFacts[]} sentinels
 * @returns {Finding[]}
 */
function checkSentinelHosts(sentinels) {
  const shared = sharedHosts(sentinels);
  if (shared.length === 0) return [];
  return [
    warning(
      'sentinels-share-a-host',
      `several Sentinels run on ${shared.join(', ')}`,
      'These Sentinels would fail together. ' +
        'Run each on its own machine (in Kubernetes, use an anti-affinity rule).'
    )
  ];
}

/**
 * @param {SentinelFacts[]} monitoring
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkDownAfter(monitoring, facts) {
  const [downAfter] = monitoring.flatMap(({ master }) => (master ? [master.downAfter] : []));
  if (downAfter === undefined) return [];
  const advice =
    `Run SENTINEL SET ${nameArgument(facts)} down-after-milliseconds 3000 on each Sentinel, ` +
    'and set the same value in sentinel.conf.';

  if (downAfter > LONG_DOWN_AFTER_MS) {
    return [
      warning(
        'down-after-long',
        `down-after-milliseconds ${downAfter}: if the master fails, the apps' commands wait for ${downAfter / 1000} s before a failover begins`,
        advice
      )
    ];
  }

  if (downAfter < SHORT_DOWN_AFTER_MS) {
    return [
      warning(
        'down-after-short',
        `down-after-milliseconds ${downAfter}: a short stall of the master causes a failover, ` +
          'and can make a planned failover lose writes',
        `${advice} Do not go below 1000.`
      )
    ];
  }
  return [];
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
    about(
      delayed,
      advisory(
        'sync-delay',
        `repl-diskless-sync-delay ${seconds} on ${delayed.map(({ address }) => address).join(', ')}: ` +
          `after a failover, the master may have no replica for ${seconds} s, ` +
          'which stops writes under waitReplicas or min-replicas-to-write',
        `Run CONFIG SET repl-diskless-sync-delay ${SYNC_DELAY_SECONDS} and CONFIG REWRITE on every node.`
      )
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
    ...checkSentinelCount(monitoring, majorityOf(sentinels).all),
    ...checkSentinelHosts(sentinels),
    ...checkDownAfter(monitoring, facts),
    ...checkSyncDelay(facts)
  ];
}

module.exports = { checkFailoverReadiness, sharedHosts };
