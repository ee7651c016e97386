'use strict';

const { consequenceIf, counted, findingsAbout } = require('../finding');
const { isSentinel, majorityOf } = require('./majority');
const { isFailoverNear, isLost, isReachedBySentinels, signsOfFailover } = require('../observed');
const { FAILOVER_NEAR, areGone, forgetting, reachAdvice, reachText, rounded } = require('./reach');
const { blamesTls } = require('./tls');

const { ok, warning, broken, fragile } = findingsAbout('sentinels');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../types').SentinelFacts} SentinelFacts */

/** A login is slow if it takes this much longer than its round trips. */
const SLOW_MS = 400;
const TRIPS_OF_A_LOGIN = 8;

/**
 * What it means that a Sentinel cannot be used, given how many others can.
 * @param {SentinelFacts[]} sentinels
 * @returns {{outcome: string, weight: Partial<Finding>}}
 */
function lossOfOne(sentinels) {
  const { reachable, all, needed } = majorityOf(sentinels);
  if (areGone(sentinels)) return { outcome: '', weight: { level: 'failure', concerns: 'failover' } };
  if (reachable === 0) {
    const outcome = '; without a Sentinel the master cannot be found';
    return { outcome, weight: { level: 'failure', concerns: 'work' } };
  }
  if (reachable >= needed) return { outcome: '', weight: {} };
  const outcome = `; ${reachable} of ${counted(all, 'Sentinel')} can be reached, ${needed} must agree to a failover`;
  return { outcome, weight: { level: 'failure', concerns: 'failover' } };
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
      `${address} in JAMBONES_REDIS_SENTINELS is misspelt or out of date: ${reachText(address, reach, speaksTls)}, and no other Sentinel knows it`,
      missing.length > 0
        ? `Correct it. The list lacks ${missing.join(', ')}.`
        : 'Remove it from the list, or start it if it is a new one.'
    );
  }
  const isUp = isReachedBySentinels(sentinels, address);
  const by = configured ? '' : ' (known to other Sentinels, not configured)';
  const isBlamed = blamesTls(facts, address);
  const advice = reachAdvice(reach, {
    address,
    isHostReached: configured && isUp,
    credentials: 'server',
    given: configuration.sentinelPassword,
    speaksTls: speaksTls.includes(address),
    isBlamed,
    announcedBy: !configured && isUp ? 'sentinel announce-ip' : undefined
  });
  const { outcome, weight } = lossOfOne(sentinels);
  const text = `Sentinel ${address}${by} cannot be used: ${reachText(address, reach, speaksTls)}${outcome}`;
  // A Sentinel that is down may return, but wrong credentials stay wrong.
  if (reach.code === 'ERR_REDIS_AUTH') {
    return { ...fragile('sentinel-refuses-credentials', text, advice), ...weight };
  }
  const isGone = sentinels.some(({ peers = [] }) => peers.some((peer) => isLostHere(peer, sentinels)));
  const forgotten = isGone ? ` ${forgetting('it', isFailoverNear(sentinels))}` : '';
  const finding = { ...warning('sentinel-unreachable', text, advice + forgotten), ...weight };
  return consequenceIf(isBlamed, finding);
}

/**
 * @param {import('../types').PeerFacts} peer of a Sentinel
 * @param {SentinelFacts[]} sentinels
 * @returns {boolean} neither that Sentinel nor the doctor reaches it
 */
const isLostHere = (peer, sentinels) => isLost(peer) && !sentinels.some(({ id }) => id === peer.id);

/** @param {SentinelFacts} sentinel */
function answer({ address, reach, names, master }) {
  const state = master
    ? `, epoch ${master.epoch}, quorum ${master.quorum}, down-after ${master.downAfter} ms, flags ${master.flags.join(',')}, ${counted(master.replicas, 'replica')}, ${counted(master.otherSentinels, 'other Sentinel')}`
    : '';
  return ok('sentinel', `Sentinel ${address} answers in ${rounded(reach.ms)} ms: master ${names}${state}`);
}

/** @param {SentinelFacts[]} sentinels @returns {string} */
function knownTo(sentinels) {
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
function condition(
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
  if (reach.ms > SLOW_MS + TRIPS_OF_A_LOGIN * rtt) {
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
          `Start it, or open the way between them. ${forgetting('it', isFailoverNear(sentinels))}`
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
function judgeSentinel(sentinel, facts) {
  if (!sentinel.reach.ok) return [unreachable(sentinel, facts)];
  if (!isSentinel(sentinel)) {
    return [
      broken(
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
  return [answer(sentinel), ...condition(sentinel, facts)];
}

/** @param {Facts} facts @returns {Finding[]} what no Sentinel alone is responsible for */
function together({ sentinels, configuration, nodes: [master] }) {
  if (areGone(sentinels)) {
    const [{ address, reach }] = sentinels;
    const text = `no Sentinel answers, so no failover is possible and no app can start (${address}: ${reachText(address, reach, [])})`;
    const advice =
      'Start the Sentinels, or correct their addresses or the firewall. Restart no app until then.';
    return [
      master
        ? fragile('no-sentinel', `${text}. Running apps go on with the master ${master.address}`, advice)
        : broken(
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
    return [consequenceIf(true, broken('no-sentinel', text, 'The findings about each Sentinel say why.'))];
  }
  // They may know it, and deny the question.
  if (answering.every(({ denied }) => denied.includes('SENTINEL GET-MASTER-ADDR-BY-NAME'))) return [];
  return [
    broken(
      'master-unknown',
      `no Sentinel knows a master "${configuration.masterName}"${knownTo(answering)}`,
      'Set JAMBONES_REDIS_SENTINEL_MASTER_NAME to the name in their "sentinel monitor <name> ..." line.'
    )
  ];
}

/** @param {SentinelFacts} sentinel @param {Facts} facts @returns {Finding} */
const stranger = ({ address, names }, { nodes }) =>
  fragile(
    'sentinel-stranger',
    `Sentinel ${address} belongs to another deployment: it watches ${names}, the others ${nodes[0]?.address}, and they do not know each other`,
    'Take it out of JAMBONES_REDIS_SENTINELS, or correct its "sentinel monitor" line. This package ignores it while the others answer; other clients may write to its master when they connect again.'
  );

/** @param {Facts} facts @returns {Finding[]} */
function judgeSentinels(facts) {
  const { sentinels, strangers = [] } = facts;
  return [
    ...strangers.map((sentinel) => stranger(sentinel, facts)),
    ...together(facts),
    ...sentinels.flatMap((sentinel) => judgeSentinel(sentinel, facts))
  ];
}

module.exports = { judgeSentinels };
