'use strict';

// A Sentinel changes a node's role with one transaction (`sentinelSendSlaveOf`), which any of its commands can abort.
//
// `promotion-impossible` is only advisory for a replica that the Sentinels would not select.

const { aboutEach, advisory, afterwards, failoverFailure } = require('../finding');
const { nameArgument } = require('../commands');
const { PERMISSIONS, deniedTo, rulesFor } = require('./denials');

/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../../facts/types').NodeFacts} NodeFacts */
/** @typedef {import('../../facts/types').SentinelFacts} SentinelFacts */
/** @typedef {import('./scene').Scene} Scene */

const AUTH_PASS = "the Sentinels' auth-pass after a password change at run time";

/**
 * @param {NodeFacts} node
 * @param {SentinelFacts} [sentinel] by default, any of them
 * @returns {Finding[]} why that Sentinel cannot change the node's role
 */
function roleChangeFailures({ address, expected, promotion }, sentinel) {
  const { removed = [], denied = [] } = promotion ?? {};
  const outcome = `so the Sentinels cannot ${expected === 'master' ? 'make it a replica' : 'promote it'}`;
  const failures = (sentinel ? deniedTo(denied, sentinel) : denied).map((denial) =>
    failoverFailure(
      'promotion-impossible',
      `${address} denies the Sentinels' user "${denial.user}" ${denial.commands.join(', ')}, ${outcome}`,
      `Add ${rulesFor(denial)} to that user's ACL rule on every node.`
    )
  );

  if (removed.length > 0) {
    failures.push(
      failoverFailure(
        'promotion-impossible',
        `${address} has disabled ${removed.join(', ')} with rename-command, ${outcome}`,
        'Remove that rename-command line from redis.conf on every node, and restrict the command with the ACL instead.'
      )
    );
  }
  return failures;
}

/**
 * @param {NodeFacts | undefined} node the selected replica
 * @param {SentinelFacts} leader
 * @param {Scene} scene
 * @returns {Finding[]}
 */
function checkPromotion(node, leader, scene) {
  if (!node?.promotion?.denied) scene.unchecked.add(PERMISSIONS);
  // A Sentinel's connections outlast a password change, but the promotion closes them.
  if (!node?.promotion?.isLoginCurrent) scene.addHiddenFromAll(AUTH_PASS);
  return aboutEach(node ? [node] : [], (one) => roleChangeFailures(one, leader));
}

/**
 * Reports each node whose role the Sentinels cannot change. For the master that is a failure, because it has to
 * become a replica. For a replica it is advice here; `checkPromotion` reports one that a leader selects.
 * @param {Scene} scene
 * @returns {Finding[]}
 */
const checkOtherRoleChanges = ({ facts, masterNode }) =>
  aboutEach(facts.nodes, (node) =>
    roleChangeFailures(node).map((failure) =>
      node === masterNode ? afterwards(failure) : advisory(failure.id, failure.text, String(failure.advice))
    )
  );

/**
 * A Sentinel can be given the new names of renamed commands, but does not report them, and uses the same names
 * for all nodes. So a renamed command is doubtful unless an earlier promotion has shown that the names match.
 * @param {Scene} scene
 * @returns {Finding[]}
 */
function checkRenamed({ facts, masterNode, monitoring }) {
  const nodes = [...facts.nodes, ...(facts.unannounced ?? [])].filter(({ promotion }) => promotion);
  const wasPromoted = masterNode?.promotion?.hasChangedRole && monitoring.some(({ master }) => master?.epoch);
  const isProven = (/** @type {string} */ name) =>
    wasPromoted && nodes.every(({ promotion }) => promotion?.renamed.includes(name));

  return aboutEach(nodes, ({ address, promotion }) => {
    const doubtful = promotion?.renamed.filter((name) => !isProven(name)) ?? [];
    if (doubtful.length === 0) return [];
    return advisory(
      'commands-renamed',
      `${address} has renamed or disabled ${doubtful.join(', ')}: ` +
        'a failover works only if the Sentinels use the new names, which doctor cannot see',
      `Each sentinel.conf needs "sentinel rename-command ${nameArgument(facts)} COMMAND NEW-NAME" for each of them, ` +
        'and all nodes need the same names. ' +
        'Test it with doctor --failover.'
    );
  });
}

module.exports = { checkOtherRoleChanges, checkPromotion, checkRenamed, roleChangeFailures };
