'use strict';

const { consequenceIf, counted, findingsAbout } = require('../finding');
const { isSentinel, majorityOf } = require('./majority');
const { isFailoverNear, isLost, isReachedBySentinels, signsOfFailover } = require('../server-state');
const {
  FAILOVER_NEAR,
  areAllUnreachable,
  resetAdvice,
  connectionAdvice,
  connectionErrorText,
  rounded
} = require('./connection-errors');
const { hasTlsFailure } = require('./tls');

const { ok, warning, appFailure, failoverFailure } = findingsAbout('sentinels');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../types').SentinelFacts} SentinelFacts */

/** A login is slow if it takes this much longer than its round trips. */
const MAX_CONNECT_OVERHEAD_MS = 400;
const CONNECT_ROUND_TRIPS = 8;

/**
 * What it means that a Sentinel cannot be used, given how many others can.
 * @param {SentinelFacts[]} sentinels
 * @returns {{outcome: string, severity: Partial<Finding>}}
 */
function impactOfUnreachable(sentinels) {
  const { reachable, all, needed } = majorityOf(sentinels);
  if (areAllUnreachable(sentinels))
    return { outcome: '', severity: { level: 'failure', concerns: 'failover' } };
  if (reachable === 0) {
    const outcome = '; without a Sentinel the master cannot be found';
    return { outcome, severity: { level: 'failure', concerns: 'work' } };
  }
  if (reachable >= needed) return { outcome: '', severity: {} };
  const outcome = `; ${reachable} of ${counted(all, 'Sentinel')} can be reached, ${needed} must agree to a failover`;
  return { outcome, severity: { level: 'failure', concerns: 'failover' } };
}

/**
 * @param {SentinelFacts} sentinel
 * @param {Facts} facts
 * @returns {Finding}
 */
function unreachable({ address, configured, reach, unknownToOthers }, facts) {
  const { configuration, sentinels, speaksTls } = facts;
  if (unknownToOthers) {
    const missing = sentinels.filter((one) => !one.configured).map((one) => one.address);
    return warning(
      'sentinel-unreachable',
      `${address} in JAMBONES_REDIS_SENTINELS is misspelt or out of date: ${connectionErrorText(address, reach, speaksTls)}, and no other Sentinel knows it`,
      missing.length > 0
        ? `Correct it. The list lacks ${missing.join(', ')}.`
        : 'Remove it from the list, or start it if it is a new one.'
    );
  }
  const isUp = isReachedBySentinels(sentinels, address);
  const by = configured ? '' : ' (known to other Sentinels, not configured)';
  const isTlsFailure = hasTlsFailure(facts, address);
  const advice = connectionAdvice(reach, {
    address,
    isHostReached: configured && isUp,
    credentials: 'server',
    given: configuration.sentinelPassword,
    speaksTls: speaksTls.includes(address),
    isTlsFailure,
    announcedBy: !configured && isUp ? 'sentinel announce-ip' : undefined
  });
  const { outcome, severity } = impactOfUnreachable(sentinels);
  const text = `Sentinel ${address}${by} cannot be used: ${connectionErrorText(address, reach, speaksTls)}${outcome}`;
  // A Sentinel that is down may return, but wrong credentials stay wrong.
  if (reach.code === 'ERR_REDIS_AUTH') {
    return { ...failoverFailure('sentinel-refuses-credentials', text, advice), ...severity };
  }
  const isGone = sentinels.some(({ peers = [] }) => peers.some((peer) => isLostHere(peer, sentinels)));
  const forgotten = isGone ? ` ${resetAdvice('it', isFailoverNear(sentinels))}` : '';
  const finding = { ...warning('sentinel-unreachable', text, advice + forgotten), ...severity };
  return consequenceIf(isTlsFailure, finding);
}

/**
 * @param {import('../types').PeerFacts} peer of a Sentinel
 * @param {SentinelFacts[]} sentinels
 * @returns {boolean} neither that Sentinel nor the doctor reaches it
 */
const isLostHere = (peer, sentinels) => isLost(peer) && !sentinels.some(({ id }) => id === peer.id);

/** @param {SentinelFacts} sentinel */
function summary({ address, reach, names, master }) {
  const state = master
    ? `, epoch ${master.epoch}, quorum ${master.quorum}, down-after ${master.downAfter} ms, flags ${master.flags.join(',')}, ${counted(master.replicas, 'replica')}, ${counted(master.otherSentinels, 'other Sentinel')}`
    : '';
  return ok('sentinel', `Sentinel ${address} answers in ${rounded(reach.ms)} ms: master ${names}${state}`);
}

/** @param {SentinelFacts[]} sentinels @returns {string} */
function knownMastersText(sentinels) {
  const names = [...new Set(sentinels.flatMap(({ otherNames = [] }) => otherNames))];
  return names.length > 0 ? `. They know: ${names.join(', ')}` : '';
}

/** @param {SentinelFacts} sentinel @param {string | undefined} masterName */
function unknownName({ address, otherNames = [] }, masterName) {
  const known = otherNames.length > 0 ? ` It knows: ${otherNames.join(', ')}.` : '';
  return warning(
    'sentinel-does-not-know-master',
    `Sentinel ${address} does not know a master "${masterName}".${known}`,
    'Correct JAMBONES_REDIS_SENTINEL_MASTER_NAME, or the "sentinel monitor" line of that Sentinel.'
  );
}

/** @param {SentinelFacts} sentinel @param {Facts} facts @returns {Finding[]} */
function checkHealth(
  { address, repeated, tilt, reach, rtt = 0, names, peers = [], master },
  { sentinels, nodes }
) {
  const findings = [];
  if (repeated) {
    findings.push(
      warning(
        'sentinel-repeated',
        `${address} and ${repeated.join(', ')} have the same run id, so they are one Sentinel`,
        'Name each once. If there are several, one got a copy of the other\'s sentinel.conf: take the line "sentinel myid" out of it and start it again.'
      )
    );
  }
  if (tilt) {
    findings.push(
      warning(
        'sentinel-tilt',
        `Sentinel ${address} is in TILT mode: it takes no part in failovers`,
        'Its clock jumped or it got no CPU. If this lasts longer than half a minute, check NTP and the load of that machine.'
      )
    );
  }
  if (reach.ms > MAX_CONNECT_OVERHEAD_MS + CONNECT_ROUND_TRIPS * rtt) {
    findings.push(
      warning(
        'sentinel-slow',
        `Sentinel ${address} took ${rounded(reach.ms)} ms to connect and log in, with round trips of ${rounded(rtt)} ms`,
        'Check the network, the DNS and the load of that machine.'
      )
    );
  }
  const lost = peers.filter(isLost);
  if (lost.length > 0) {
    findings.push(
      consequenceIf(
        lost.every((peer) => isLostHere(peer, sentinels)),
        warning(
          'sentinel-misses-peers',
          `Sentinel ${address} does not hear ${lost.map((peer) => peer.address).join(', ')}`,
          `Start it, or open the way between them. ${resetAdvice('it', isFailoverNear(sentinels))}`
        )
      )
    );
  }
  const flags = master ? signsOfFailover(master) : [];
  if (flags.length > 0) {
    const isHere = nodes.some((node) => node.address === names && node.reach.ok);
    findings.push(
      consequenceIf(
        !isHere,
        warning(
          'master-flags',
          `Sentinel ${address} ${master && isLost(master) ? 'does not reach the master' : 'reports a failover'} (${flags.join(', ')})`,
          isHere && flags.includes('s_down')
            ? 'The master answers from here. If this lasts, that Sentinel cannot log in to it: correct "sentinel auth-pass" and "sentinel auth-user" in its sentinel.conf, or TLS.'
            : FAILOVER_NEAR
        )
      )
    );
  }
  return findings;
}

/** @param {SentinelFacts} sentinel @param {Facts} facts @returns {Finding[]} */
function checkSentinel(sentinel, facts) {
  if (!sentinel.reach.ok) return [unreachable(sentinel, facts)];
  if (!isSentinel(sentinel)) {
    return [
      appFailure(
        'not-a-sentinel',
        `${sentinel.address} is no Sentinel, but a data node`,
        'JAMBONES_REDIS_SENTINELS takes the Sentinels (port 26379 by default), not the nodes.'
      )
    ];
  }
  if (sentinel.names === null) {
    const isKnown = facts.sentinels.some(({ names }) => names);
    return [consequenceIf(!isKnown, unknownName(sentinel, facts.configuration.masterName))];
  }
  return [summary(sentinel), ...checkHealth(sentinel, facts)];
}

/** @param {Facts} facts @returns {Finding[]} what no Sentinel alone is responsible for */
function checkGroup({ sentinels, configuration, nodes: [master] }) {
  if (areAllUnreachable(sentinels)) {
    const [{ address, reach }] = sentinels;
    const text = `no Sentinel answers, so no failover is possible and no app can start (${address}: ${connectionErrorText(address, reach, [])})`;
    const advice =
      'Start the Sentinels, or correct their addresses or the firewall. Restart no app until then.';
    return [
      master
        ? failoverFailure(
            'no-sentinel',
            `${text}. Running apps go on with the master ${master.address}`,
            advice
          )
        : appFailure(
            'no-sentinel',
            `${text}. Running apps go on while their master does, but the master cannot be found from here`,
            advice
          )
    ];
  }
  if (sentinels.length === 0 || sentinels.some(({ names }) => names)) return [];
  const answering = sentinels.filter(isSentinel);
  if (answering.length === 0) {
    const text = 'no Sentinel can be used, so the master cannot be found';
    return [
      consequenceIf(true, appFailure('no-sentinel', text, 'The findings about each Sentinel say why.'))
    ];
  }
  // They may know it, and deny the question.
  if (answering.every(({ denied }) => denied.includes('SENTINEL GET-MASTER-ADDR-BY-NAME'))) return [];
  return [
    appFailure(
      'master-unknown',
      `no Sentinel knows a master "${configuration.masterName}"${knownMastersText(answering)}`,
      'Set JAMBONES_REDIS_SENTINEL_MASTER_NAME to the name in their "sentinel monitor <name> ..." line.'
    )
  ];
}

/** @param {SentinelFacts} sentinel @param {Facts} facts @returns {Finding} */
const foreignSentinel = ({ address, names }, { nodes }) =>
  failoverFailure(
    'sentinel-stranger',
    `Sentinel ${address} belongs to another deployment: it watches ${names}, the others ${nodes[0]?.address}, and they do not know each other`,
    'Take it out of JAMBONES_REDIS_SENTINELS, or correct its "sentinel monitor" line. This package ignores it while the others answer; other clients may write to its master when they connect again.'
  );

/** @param {Facts} facts @returns {Finding[]} */
function checkSentinels(facts) {
  const { sentinels, strangers = [] } = facts;
  return [
    ...strangers.map((sentinel) => foreignSentinel(sentinel, facts)),
    ...checkGroup(facts),
    ...sentinels.flatMap((sentinel) => checkSentinel(sentinel, facts))
  ];
}

module.exports = { checkSentinels };
