'use strict';

// Plays a failover on the collected facts, with the rules of sentinel.c:
// 1. The master's host fails (scene.js).
// 2. The remaining Sentinels elect a leader (election.js).
// 3. Each possible leader selects a replica by its own view (selection.js).
// 4. That replica accepts the promotion (role-change.js), gets its replicas (followers.js), and writes (writes.js).

const { breaksFailover, findingsAbout } = require('../../finding');
const { elect } = require('./election');
const { checkRejoining, followersOf } = require('./followers');
const { checkOtherRoleChanges, checkPromotion, checkRenamed } = require('./role-change');
const { Scene } = require('./scene');
const { describeReplicas, select } = require('./selection');
const { checkWrites } = require('./writes');

const { ok } = findingsAbout('failover');

/** @typedef {import('../../types').Finding} Finding */
/** @typedef {import('../../types').SentinelFacts} SentinelFacts */

/**
 * @typedef {object} Prediction
 * @property {boolean | null} survives true if the apps can write again whichever Sentinel leads, and null if that
 *   depends on a missing fact
 * @property {Finding[]} findings the steps that fail, and the facts that are missing
 * @property {boolean} hasLeader whether a Sentinel can win the election
 * @property {string[]} candidates the replicas that a leader could promote
 * @property {string[]} successors those of them that a leader would prefer
 */

/**
 * @param {Finding} finding
 * @returns {boolean} whether it names a fact without which there is no verdict
 */
const isDoubt = ({ id }) => id === 'failover-unknown' || id === 'commands-renamed';

/**
 * @param {string} address of the replica that the leader has selected
 * @param {SentinelFacts} leader
 * @param {Scene} scene
 * @returns {Finding[]}
 */
const promote = (address, leader, scene) => [
  ...checkPromotion(scene.nodeAt(address), leader, scene),
  ...checkWrites(address, followersOf(address, leader, scene), scene)
];

/**
 * @param {Scene} scene
 * @returns {Finding[]} what the verdict assumes
 */
function assumptionsOf({ isOnOneHost, isPlanned, unchecked }) {
  const findings = [];
  if (isOnOneHost && !isPlanned) {
    const text = "All Sentinels are on one host, so doctor assumes that only the master's process fails.";
    findings.push(ok('failover-one-host', text));
  }
  if (unchecked.size > 0) {
    findings.push(
      ok(
        'failover-unchecked',
        `Not checked, because doctor cannot read them: ${[...unchecked].join(', ')}. ` +
          "To test a failover, run doctor --failover with an operator's credentials."
      )
    );
  }
  return findings;
}

/**
 * Several leaders usually meet the same fault.
 * @param {Finding[]} findings
 * @returns {Finding[]} the first one with each text
 */
const distinct = (findings) =>
  findings.filter(({ text }, i) => findings.findIndex((other) => other.text === text) === i);

/**
 * @param {import('../../types').Facts} facts
 * @param {import('../../types').PlannedFailover} [planned] plays a planned failover, in which no host fails
 * @returns {Prediction} which depends only on the arguments
 */
function playFailover(facts, planned) {
  if (!facts.sentinels.some(({ names }) => names))
    return { survives: false, findings: [], hasLeader: false, candidates: [], successors: [] };
  const scene = new Scene(facts, planned);

  const election = elect(scene);
  const selection = select(election.leaders, scene);
  const successors = [...new Set(selection.choices.map(({ address }) => address))];
  const promotions = selection.choices.flatMap(({ address, leader }) => promote(address, leader, scene));

  const findings = distinct([
    ...election.findings,
    ...selection.findings,
    ...promotions,
    ...checkRenamed(scene),
    ...successors.flatMap((address) => checkRejoining(address, successors, scene)),
    ...describeReplicas(selection.candidates, scene),
    ...checkOtherRoleChanges(scene),
    ...assumptionsOf(scene)
  ]);

  // If the apps cannot connect to a possible new master, the failover fails. `checkNodes` reports the reason.
  const isOutOfReach = successors.some((address) => scene.nodeAt(address)?.reach.ok === false);
  const fails = isOutOfReach || findings.some(breaksFailover);
  const survives = !fails && findings.some(isDoubt) ? null : !fails;
  return { survives, findings, hasLeader: election.hasLeader, candidates: selection.candidates, successors };
}

module.exports = { isDoubt, playFailover };
