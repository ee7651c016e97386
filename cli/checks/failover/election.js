'use strict';

// A Sentinel starts a failover if its quorum reports the master as down (`sentinelCheckObjectivelyDown`). It leads
// if that quorum, and the majority of all Sentinels that it knows, vote for it (`sentinelGetLeader`).
//
// `quorum-too-large` and `quorum-check` are only warnings if a Sentinel could still lead a failover, and `votes-denied`
// is advisory if enough votes remain.

const { fromText } = require('../../shared/address');
const { about, advisory, consequenceIf, failoverFailure, ok, warning } = require('../finding');
const { counted } = require('../../terminal/text');
const { isAvailable, isLost, isResponding } = require('../../facts/server-state');
const { nameArgument } = require('../commands');
const { resetAdvice } = require('../connection-errors');
const { isSentinel, majorityOf, majorityText } = require('../majority');
const { PERMISSIONS, deniedTo, rulesFor } = require('./denials');
const { LOCKED_OUT_ADVICE, isLockedOut } = require('./locked-out');

/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../../facts/types').SentinelFacts} SentinelFacts */
/** @typedef {import('./scene').Scene} Scene */

/**
 * The election as one Sentinel sees it. Both lists begin with that Sentinel.
 * @typedef {object} Ballot
 * @property {SentinelFacts} sentinel
 * @property {number} quorum
 * @property {number} needed the number of votes
 * @property {SentinelFacts[]} reached the remaining Sentinels that reply to it
 * @property {SentinelFacts[]} voters those of them that may give it their vote
 */

/**
 * @param {SentinelFacts} sentinel
 * @param {Scene} scene
 * @returns {SentinelFacts[]} the other Sentinels that reply to it, and monitor the master
 */
function peersOf(sentinel, scene) {
  if (!sentinel.peers) {
    scene.unchecked.add('the connections between the Sentinels');
    return scene.monitoring.filter((other) => other !== sentinel);
  }
  return sentinel.peers.flatMap((peer) => {
    const other = scene.sentinelOf(peer);
    if (!other || other.names === null) return [];
    // A Sentinel flags a peer as down only after a delay. If doctor cannot reach the peer either, a short
    // silence is enough to count it as lost.
    return (isSentinel(other) ? isAvailable(peer) : isResponding(peer)) ? other : [];
  });
}

/**
 * @param {SentinelFacts} sentinel
 * @param {Scene} scene
 * @returns {Ballot}
 */
function ballotOf(sentinel, scene) {
  const { master, peers } = sentinel;
  if (!master) scene.unchecked.add('the quorum');
  const quorum = master?.quorum ?? 1;
  const known = 1 + (master?.otherSentinels ?? peers?.length ?? scene.facts.sentinels.length - 1);

  const others = peersOf(sentinel, scene).filter((other) => !scene.fails(scene.placeOf(other)));
  if (others.some(({ names, votesDenied }) => names && !votesDenied)) scene.unchecked.add(PERMISSIONS);
  return {
    sentinel,
    quorum,
    needed: Math.max(quorum, Math.floor(known / 2) + 1),
    reached: [sentinel, ...others],
    voters: [sentinel, ...others.filter(({ votesDenied }) => deniedTo(votesDenied, sentinel).length === 0)]
  };
}

/** @param {Ballot} ballot */
const wins = ({ sentinel, voters, needed }) => voters.length >= needed && sentinel.quorumCheck?.ok !== false;

/**
 * A Sentinel that has voted starts no failover of its own for twice the failover-timeout.
 * @param {Ballot[]} ballots
 * @returns {Ballot | undefined} a Sentinel that cannot win, but can take the vote of each one that could
 */
function spoilerIn(ballots) {
  const winners = ballots.filter(wins);
  return ballots.find(
    (ballot) =>
      !wins(ballot) &&
      ballot.voters.length >= ballot.quorum &&
      winners.every(({ sentinel }) => ballot.voters.includes(sentinel))
  );
}

/**
 * @param {Scene} scene
 * @param {boolean} isFatal
 * @returns {Finding[]}
 */
const deniedVotes = ({ monitoring }, isFatal) =>
  monitoring
    .filter(({ peers }) => !peers?.every(isLost))
    .flatMap(({ address, votesDenied = [] }) =>
      votesDenied.map((denial) =>
        about(
          address,
          (isFatal ? failoverFailure : advisory)(
            'votes-denied',
            `Sentinel ${address} denies the other Sentinels' user "${denial.user}" ${denial.commands.join(', ')}, ` +
              'so they cannot get its vote for a failover',
            `Add ${rulesFor(denial)} to that user's ACL rule on each Sentinel.`
          )
        )
      )
    );

/**
 * @param {SentinelFacts} sentinel
 * @param {string | undefined} reason
 * @param {boolean} isFatal
 * @param {Scene} scene
 */
const cannotLead = (sentinel, reason, isFatal, scene) =>
  about(
    sentinel.address,
    (isFatal ? failoverFailure : warning)(
      'quorum-check',
      `${sentinel.address} could not lead a failover: ${reason}`,
      isLockedOut(sentinel, scene)
        ? LOCKED_OUT_ADVICE
        : 'The Sentinels cannot reach each other: check their ports, credentials and TLS.'
    )
  );

/** @param {Ballot} ballot that is lost */
const shortfallText = ({ sentinel: { quorumCheck }, voters, needed }) =>
  quorumCheck?.ok === false
    ? quorumCheck.message
    : `it would get ${counted(voters.length, 'vote')}, and needs ${needed}`;

/** @param {SentinelFacts[]} sentinels */
function countText(sentinels) {
  const { quorum, majority } = majorityOf(sentinels);
  return `${majorityText(sentinels)} (quorum ${quorum}, majority ${majority})`;
}

/**
 * @param {number} majority
 * @param {Scene} scene
 */
const lowerQuorum = (majority, { facts }) =>
  `Lower the quorum: run SENTINEL SET ${nameArgument(facts)} quorum ${majority} on each Sentinel.`;

/**
 * @param {Ballot[]} ballots of which none leads to a failover
 * @param {Scene} scene
 * @returns {Finding[]} the cause
 */
function explainDefeat(ballots, scene) {
  const { sentinels } = scene.facts;
  const { reachable, all, quorum, majority, needed } = majorityOf(sentinels);
  const restore = `Restore the missing Sentinels. ${resetAdvice(sentinels)}`;

  if (quorum > all) {
    const text = `${countText(sentinels)}: the quorum is larger than the number of Sentinels`;
    const mayBeMore = scene.monitoring.every((sentinel) => isLockedOut(sentinel, scene));
    const advice = mayBeMore ? LOCKED_OUT_ADVICE : lowerQuorum(majority, scene);
    return [failoverFailure('quorum-too-large', text, advice)];
  }
  if (reachable < needed) {
    const failure = failoverFailure('no-majority', countText(sentinels), restore);
    return [consequenceIf(!sentinels.every(isSentinel), failure)];
  }

  if (ballots.length < needed) {
    const text =
      `if the master's host ${fromText(scene.master).host} fails, ${ballots.length} of ${counted(all, 'Sentinel')} can vote, ` +
      `and a failover needs ${needed} (quorum ${quorum}, majority ${majority})`;
    if (ballots.length >= majority)
      return [failoverFailure('quorum-too-large', text, lowerQuorum(majority, scene))];
    const spread = 'Run at least three Sentinels, each on its own host.';
    return [failoverFailure('no-majority', text, reachable < all ? restore : spread)];
  }

  const isDenied = ballots.some((ballot) => !wins(ballot) && wins({ ...ballot, voters: ballot.reached }));
  const denials = isDenied ? deniedVotes(scene, true) : [];
  if (denials.length > 0) return denials;
  return ballots
    .filter((ballot) => !wins(ballot))
    .map((ballot) => cannotLead(ballot.sentinel, shortfallText(ballot), true, scene));
}

/**
 * @param {Ballot[]} won
 * @returns {Finding[]} what prevents a verdict
 */
function doubtsAbout(won) {
  const voters = [...new Set(won.flatMap((ballot) => ballot.voters))];
  const findings = voters
    .filter(({ names }) => !names)
    .map(({ address }) =>
      about(
        address,
        advisory(
          'failover-unknown',
          `Sentinel ${address} may lead a failover, but doctor cannot ask it which replica it would select`,
          'Make that Sentinel usable from this machine, or run doctor on another one.'
        )
      )
    );

  // In TILT mode, a Sentinel votes, but it neither reports the master as down nor starts a failover.
  const startsAtOnce = (/** @type {Ballot} */ ballot) =>
    !ballot.sentinel.tilt && ballot.voters.filter(({ tilt }) => !tilt).length >= ballot.quorum;
  if (!won.some(startsAtOnce)) {
    const tilted = voters.filter(({ tilt }) => tilt);
    findings.push(
      about(
        tilted,
        advisory(
          'failover-unknown',
          `no failover can start until TILT mode ends on ${tilted.map(({ address }) => address).join(', ')}`,
          'It ends 30 seconds after the last stall or clock jump. Run doctor again then.'
        )
      )
    );
  }
  return findings;
}

/**
 * @param {Scene} scene in which the election succeeds
 * @returns {Finding[]}
 */
function describeVictory(scene) {
  const { sentinels } = scene.facts;
  const { all, quorum, majority } = majorityOf(sentinels);
  const findings = [ok('majority', countText(sentinels)), ...deniedVotes(scene, false)];
  if (quorum >= all && quorum > majority) {
    const text = `quorum ${quorum} with ${counted(all, 'Sentinel')}: if one of them fails, no failover is possible`;
    findings.push(warning('quorum-too-large', text, lowerQuorum(majority, scene)));
  }
  const cutOff = scene.monitoring.filter(({ quorumCheck }) => quorumCheck?.ok === false);
  return [...findings, ...cutOff.map((one) => cannotLead(one, one.quorumCheck?.message, false, scene))];
}

/**
 * @param {Scene} scene
 * @returns {{hasLeader: boolean, leaders: SentinelFacts[], findings: Finding[], spareVotes?: number}} if the election
 *   fails, `leaders` has all Sentinels, so that the faults of the later steps are reported too
 */
function elect(scene) {
  const { remaining } = scene;
  const ballots = remaining.map((sentinel) => ballotOf(sentinel, scene));
  const won = ballots.filter(wins);
  if (won.length === 0 || spoilerIn(ballots))
    return { hasLeader: false, leaders: scene.monitoring, findings: explainDefeat(ballots, scene) };

  // SENTINEL FAILOVER makes any Sentinel the leader.
  const leaders = scene.isPlanned ? remaining : won.map(({ sentinel }) => sentinel);
  const spareVotes = Math.max(...won.map(({ voters, needed }) => voters.length - needed));
  return { hasLeader: true, leaders, spareVotes, findings: [...describeVictory(scene), ...doubtsAbout(won)] };
}

module.exports = { elect };
