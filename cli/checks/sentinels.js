'use strict';

// Findings about the Sentinels. `sentinel-unreachable` is a warning, or a failure if too few Sentinels remain.

const { aboutEach, appFailure, consequenceIf, failoverFailure, ok, warning } = require('./finding');
const { counted } = require('../terminal/text');
const { isSentinel, majorityOf, majorityText } = require('./majority');
const {
  areAllUnreachable,
  isHung,
  isLost,
  isReachedBySentinels,
  signsOfFailover
} = require('../facts/server-state');
const {
  resetAdvice,
  connectionAdvice,
  connectionErrorText,
  hasLookupFailed,
  rounded
} = require('./connection-errors');
const { RECOVERY_PAGE } = require('./commands');
const { failoverOutlook } = require('./failover-outlook');
const { isMasterAReplica } = require('./monitored-replica');
const { hasTlsFailure } = require('./tls');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('./types').Finding} Finding */
/** @typedef {import('../facts/types').SentinelFacts} SentinelFacts */

/** Connecting is reported as slow if it takes this much longer than its round trips explain. */
const MAX_CONNECT_OVERHEAD_MS = 400;
const CONNECT_ROUND_TRIPS = 8;

/**
 * Rates an unusable Sentinel by how many others are still usable.
 * @param {SentinelFacts[]} sentinels
 * @param {boolean} hasLeader
 * @returns {{outcome: string, severity: Partial<Finding>}}
 */
function impactOfUnreachable(sentinels, hasLeader) {
  const { reachable, needed } = majorityOf(sentinels);
  if (areAllUnreachable(sentinels))
    return { outcome: '', severity: { level: 'failure', concerns: 'failover' } };
  if (!sentinels.some(isSentinel)) {
    const outcome = '; without a Sentinel the master cannot be found';
    return { outcome, severity: { level: 'failure', concerns: 'work' } };
  }
  // If no Sentinel monitors the master, `master-unknown` reports the failure.
  if (hasLeader || reachable === 0 || reachable >= needed) return { outcome: '', severity: {} };
  const outcome = `; ${majorityText(sentinels)}`;
  return { outcome, severity: { level: 'failure', concerns: 'failover' } };
}

/**
 * @param {SentinelFacts} sentinel
 * @param {Facts} facts
 * @param {boolean} hasLeader
 * @returns {Finding}
 */
function unreachable({ address, configured, reach, unknownToOthers }, facts, hasLeader) {
  const { configuration, sentinels, speaksTls } = facts;
  if (unknownToOthers) {
    const missing = sentinels.filter((one) => !one.configured).map((one) => one.address);
    return warning(
      'sentinel-unreachable',
      `${address} in JAMBONES_REDIS_SENTINELS is misspelt or out of date: ` +
        `${connectionErrorText(address, reach, speaksTls)}, and no other Sentinel knows it`,
      missing.length > 0
        ? `Correct the entry. The list lacks ${missing.join(', ')}.`
        : 'Remove the entry, or start the Sentinel if it is new.'
    );
  }

  const isUp = isReachedBySentinels(sentinels, address);
  const by = configured ? '' : ' (discovered through other Sentinels)';
  const isTlsFailure = hasTlsFailure(facts, address);
  const advice = connectionAdvice(reach, {
    address,
    isHostReached: configured && isUp,
    configuration,
    isSentinel: true,
    isMasterStopped: areAllUnreachable(sentinels),
    speaksTls: speaksTls.includes(address),
    isTlsFailure,
    announcedBy: !configured && isUp ? 'sentinel announce-ip' : undefined
  });

  const { outcome, severity } = impactOfUnreachable(sentinels, hasLeader);
  const text = `Sentinel ${address}${by} cannot be used: ${connectionErrorText(address, reach, speaksTls)}${outcome}`;

  // A Sentinel that is down may return, but wrong credentials stay wrong.
  if (reach.code === 'ERR_REDIS_AUTH') {
    return { ...failoverFailure('sentinel-refuses-credentials', text, advice), ...severity };
  }

  const isGone = sentinels.some(({ peers = [] }) => peers.some((peer) => isLostHere(peer, sentinels)));
  const forgotten = isGone ? ` ${resetAdvice(sentinels)}` : '';
  const finding = { ...warning('sentinel-unreachable', text, advice + forgotten), ...severity };
  return consequenceIf(isTlsFailure, finding);
}

/**
 * @param {import('../facts/types').PeerFacts} peer of a Sentinel
 * @param {SentinelFacts[]} sentinels
 * @returns {boolean} whether neither that Sentinel nor doctor can reach the peer
 */
const isLostHere = (peer, sentinels) => isLost(peer) && !sentinels.some(({ id }) => id === peer.id);

/** @param {SentinelFacts} sentinel */
function summary({ address, reach, names, master }) {
  const state = master
    ? `, epoch ${master.epoch}, quorum ${master.quorum}, down-after ${master.downAfter} ms, ` +
      `flags ${master.flags.join(',')}, ${counted(master.replicas, 'replica')}, ${counted(master.otherSentinels, 'other Sentinel')}`
    : '';
  return ok(
    'sentinel',
    `Sentinel ${address} connects in ${rounded(reach.ms)} ms and reports master ${names}${state}`
  );
}

/**
 * @param {SentinelFacts[]} sentinels
 * @returns {string}
 */
function knownMastersText(sentinels) {
  const names = [...new Set(sentinels.flatMap(({ otherNames = [] }) => otherNames))];
  return names.length > 0 ? `. They monitor: ${names.join(', ')}` : '';
}

/**
 * @param {SentinelFacts} sentinel
 * @param {string | undefined} masterName
 */
function unknownName({ address, otherNames = [] }, masterName) {
  const known = otherNames.length > 0 ? ` It monitors: ${otherNames.join(', ')}.` : '';
  return warning(
    'sentinel-does-not-know-master',
    `Sentinel ${address} does not monitor a master named "${masterName}".${known}`,
    'Correct JAMBONES_REDIS_SENTINEL_MASTER_NAME, or the "sentinel monitor" line of that Sentinel.'
  );
}

/** @param {Facts} facts */
function tiltAdvice({ sentinels, nodes }) {
  const advice =
    'Its clock jumped or its process was stalled. ' +
    'If this lasts longer than 30 seconds, check NTP and the load of that machine.';
  const unresolved = [...sentinels, ...nodes].find(({ reach }) => hasLookupFailed(reach));
  if (!unresolved) return advice;

  return (
    `${advice} If it looks up ${unresolved.address}, a slow name server stalls it too. ` +
    'Then make that server answer at once, or give the servers fixed IP addresses.'
  );
}

/**
 * @param {SentinelFacts} sentinel
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkHealth({ address, repeated, tilt, reach, rtt = 0, names, peers = [], master }, facts) {
  const { sentinels, nodes } = facts;
  const findings = [];
  if (repeated) {
    findings.push(
      warning(
        'sentinel-repeated',
        `${address} and ${repeated.join(', ')} have the same run id, so they are one Sentinel`,
        'List each Sentinel once. ' +
          "If these are separate processes, one has a copy of the other's sentinel.conf: " +
          'remove its "sentinel myid" line and restart it.'
      )
    );
  }

  if (tilt) {
    const text = `Sentinel ${address} is in TILT mode and does not take part in failovers`;
    findings.push(warning('sentinel-tilt', text, tiltAdvice(facts)));
  }

  if (reach.ms > MAX_CONNECT_OVERHEAD_MS + CONNECT_ROUND_TRIPS * rtt) {
    findings.push(
      warning(
        'sentinel-slow',
        `Sentinel ${address} took ${rounded(reach.ms)} ms to connect and authenticate, with round trips of ${rounded(rtt)} ms`,
        'Check the network, the DNS and the load of that machine.'
      )
    );
  }

  const lost = peers.filter(isLost);
  if (lost.length > 0) {
    const isAnyHung = lost.some((peer) => isHung(sentinels.find((one) => one.address === peer.address)));
    const step = isAnyHung ? 'Check the hung Sentinel' : 'Start that Sentinel';
    findings.push(
      consequenceIf(
        lost.every((peer) => isLostHere(peer, sentinels)),
        warning(
          'sentinel-misses-peers',
          `Sentinel ${address} cannot reach ${lost.map((peer) => peer.address).join(', ')}`,
          `${step}, or check the firewall between the two. ${resetAdvice(sentinels)}`
        )
      )
    );
  }

  const flags = master ? signsOfFailover(master) : [];
  if (flags.length > 0) {
    // A Sentinel also flags a master as down that reports the replica role.
    const isHere = !isMasterAReplica(facts) && nodes.some((node) => node.address === names && node.reach.ok);
    findings.push(
      consequenceIf(
        !isHere,
        warning(
          'master-flags',
          `Sentinel ${address} ${master && isLost(master) ? 'cannot reach the master' : 'reports a failover'} (${flags.join(', ')})`,
          isHere && flags.includes('s_down')
            ? 'The master is reachable from this machine. ' +
                'If this persists, that Sentinel cannot authenticate to it: ' +
                'check "sentinel auth-pass", "sentinel auth-user" and the TLS settings in its sentinel.conf.'
            : failoverOutlook(facts)
        )
      )
    );
  }

  return findings;
}

/**
 * @param {SentinelFacts} sentinel
 * @param {Facts} facts
 * @returns {Finding[]}
 */
function checkSentinel(sentinel, facts) {
  if (!isSentinel(sentinel)) {
    return [
      appFailure(
        'not-a-sentinel',
        `${sentinel.address} is a data node, not a Sentinel`,
        'List the Sentinels (port 26379 by default) in JAMBONES_REDIS_SENTINELS, not the data nodes.'
      )
    ];
  }
  if (sentinel.names === null) {
    const isKnown = facts.sentinels.some(({ names }) => names);
    return [consequenceIf(!isKnown, unknownName(sentinel, facts.configuration.masterName))];
  }
  return [summary(sentinel), ...checkHealth(sentinel, facts)];
}

/**
 * @param {Facts} facts
 * @returns {Finding[]} the findings about the group as a whole
 */
function checkGroup({ sentinels, configuration, nodes: [master] }) {
  if (areAllUnreachable(sentinels)) {
    const [{ address, reach }] = sentinels;
    const text =
      'no Sentinel is reachable, so no failover is possible and no app can start ' +
      `(${address}: ${connectionErrorText(address, reach, [])})`;
    const start = sentinels.every(isHung)
      ? 'They accept connections, so they may be hung.'
      : 'If they are stopped and the master is running, start the Sentinels.';
    const advice =
      `Check the Sentinels' addresses and the firewall. ${start} ` +
      `If the master may have stopped, start nothing yet, and follow ${RECOVERY_PAGE} instead. ` +
      'Do not restart an app until a Sentinel replies.';
    const finding = master
      ? failoverFailure(
          'no-sentinel',
          `${text}. Running apps continue to use the master ${master.address}`,
          advice
        )
      : appFailure(
          'no-sentinel',
          `${text}. Running apps work as long as their master does, but doctor could not find that master`,
          advice
        );
    return [{ ...finding, isFirst: true }];
  }

  if (sentinels.length === 0 || sentinels.some(({ names }) => names)) return [];
  const answering = sentinels.filter(isSentinel);
  if (answering.length === 0) {
    const text = 'no Sentinel can be used, so the master cannot be found';
    return [consequenceIf(true, appFailure('no-sentinel', text, 'See the finding for each Sentinel.'))];
  }

  // The Sentinels may monitor the master, but deny the command that asks for it.
  if (answering.every(({ denied }) => denied.includes('SENTINEL GET-MASTER-ADDR-BY-NAME'))) return [];
  return [
    appFailure(
      'master-unknown',
      `no Sentinel monitors a master named "${configuration.masterName}"${knownMastersText(answering)}`,
      'Set JAMBONES_REDIS_SENTINEL_MASTER_NAME to the name in their "sentinel monitor" line.'
    )
  ];
}

/**
 * @param {SentinelFacts} sentinel
 * @param {Facts} facts
 * @returns {Finding}
 */
const foreignSentinel = ({ address, names }, { nodes }) =>
  failoverFailure(
    'sentinel-stranger',
    `Sentinel ${address} belongs to another deployment: ` +
      `it monitors ${names}, while the others monitor ${nodes[0]?.address} and do not list it as a peer`,
    'Remove it from JAMBONES_REDIS_SENTINELS, or correct its "sentinel monitor" line. ' +
      'This package ignores it while the other Sentinels are reachable, ' +
      'but other clients may write to its master after a reconnect.'
  );

/**
 * @param {Facts} facts
 * @param {boolean} hasLeader whether the Sentinels could elect one
 * @returns {Finding[]}
 */
function checkSentinels(facts, hasLeader) {
  const { sentinels, strangers = [] } = facts;
  return [
    ...aboutEach(strangers, (sentinel) => foreignSentinel(sentinel, facts)),
    ...checkGroup(facts),
    ...aboutEach(sentinels, (sentinel) =>
      sentinel.reach.ok ? checkSentinel(sentinel, facts) : unreachable(sentinel, facts, hasLeader)
    )
  ];
}

module.exports = { checkSentinels };
