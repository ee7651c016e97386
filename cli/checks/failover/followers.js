'use strict';

// The new master keeps the replicas that are chained to it. The leader sends it the others that it can reach
// (`sentinelFailoverReconfNextSlave`). Each of them has to log in again.
//
// `cannot-rejoin` is only advisory for a replica that the Sentinels would not select.

const { aboutEach, advisory, afterwards, failoverFailure } = require('../finding');
const { isAvailable } = require('../../facts/server-state');
const { CLIENT_AUTH_ADVICE, LACKS_CLIENT_AUTH, isCertificateRejected } = require('../client-auth');
const { roleChangeFailures } = require('./role-change');
const { replicasSeenBy } = require('./selection');
const { aliasesOf, failsWithMaster } = require('./topology');

/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../../facts/types').SentinelFacts} SentinelFacts */
/** @typedef {import('./scene').Scene} Scene */

/** Further subjects in that list. */
const CERTIFICATE_USERS = "the users in the nodes' client certificates";
const CLIENT_AUTH_SETTINGS = 'whether the nodes need the clientAuth that their certificates lack';

/**
 * The other replicas, without the old master.
 * @typedef {object} Followers
 * @property {string[]} following those that would replicate from the new master
 * @property {string[]} missing a sentence for each one that would not
 */

/** @param {string} settings */
const sameSettingsAdvice = (settings) =>
  `Give every node, including the master, the same ${settings} (CONFIG SET, then CONFIG REWRITE).`;
const LOGIN_ADVICE = `${sameSettingsAdvice('masteruser, masterauth and users')} After a change of passwords, also set sentinel auth-pass.`;

/**
 * @param {string} successor
 * @param {string} address of another node
 * @param {Scene} scene
 * @returns {{reason: string, advice: string} | undefined} why the new master would not serve that node
 */
function refusalOf(successor, address, scene) {
  const master = scene.nodeAt(successor)?.promotion;
  if (!master?.refuses) scene.unchecked.add('masterauth');
  if (master?.hasUnknownLogins) scene.unchecked.add(CERTIFICATE_USERS);
  const refusal = master?.refuses?.find((one) => one.address === address);
  if (refusal) return { reason: refusal.reason, advice: LOGIN_ADVICE };

  const own = scene.nodeAt(address)?.promotion;
  if (master?.tlsReplication !== undefined && own?.tlsReplication === !master.tlsReplication)
    return { reason: 'they differ in tls-replication', advice: sameSettingsAdvice('tls-replication') };

  const isRejected = isCertificateRejected(scene.facts, address, own, master);
  if (isRejected === undefined) scene.unchecked.add(CLIENT_AUTH_SETTINGS);
  return isRejected ? { reason: LACKS_CLIENT_AUTH, advice: CLIENT_AUTH_ADVICE } : undefined;
}

/**
 * @param {import('../../facts/types').ReplicaFacts} replica
 * @param {SentinelFacts} leader
 * @param {Scene} scene
 * @returns {string | undefined} why the leader cannot give it a new master
 */
function whyNotRedirected(replica, leader, scene) {
  const node = scene.nodeAt(replica.address);
  if (!isAvailable(replica)) return "is down, or out of the leader's reach";
  if (node && roleChangeFailures(node, leader).length > 0) return "rejects the Sentinels' commands";
  // The master is running, but this replica is not linked to it. The same cause may keep it from the next master.
  if (replica.link !== 'ok' && scene.masterNode?.reach.ok) return 'does not replicate now';
  return undefined;
}

/**
 * @param {string} successor
 * @param {SentinelFacts} leader
 * @param {Scene} scene
 * @returns {Followers}
 */
function followersOf(successor, leader, scene) {
  const seen = replicasSeenBy(leader, scene) ?? [];
  const chained = scene.nodeAt(successor)?.followers ?? [];
  for (const address of chained.filter((one) => !scene.nodeAt(one)))
    scene.addHiddenFromAll(`the settings of the chained replica ${address}`);

  /** @type {Map<string, string | undefined>} why each replica would not turn to the new master */
  const others = new Map(seen.map((one) => [one.address, whyNotRedirected(one, leader, scene)]));
  for (const address of chained) others.set(address, undefined);
  others.delete(successor);
  for (const address of others.keys()) for (const alias of aliasesOf(address, scene)) others.delete(alias);

  /** @type {Followers} */
  const followers = { following: [], missing: [] };
  for (const [address, obstacle] of others) {
    const refusal = refusalOf(successor, address, scene) && 'could not log in to it';
    const reason = failsWithMaster(address, scene) ? "is on the master's host" : (obstacle ?? refusal);
    if (reason) followers.missing.push(`${address} ${reason}`);
    else followers.following.push(address);
  }
  return followers;
}

/**
 * The apps can write without these nodes, but the next failover needs them.
 * @param {string} successor
 * @param {string[]} successors of all leaders
 * @param {Scene} scene
 * @returns {Finding[]}
 */
function checkRejoining(successor, successors, scene) {
  return aboutEach(scene.facts.nodes, ({ address }) => {
    const refusal = address === successor ? undefined : refusalOf(successor, address, scene);
    if (!refusal) return [];
    const text = `after a failover, ${address} could not replicate from ${successor}: ${refusal.reason}`;
    const { advice } = refusal;
    return address === scene.master || successors.includes(address)
      ? afterwards(failoverFailure('cannot-rejoin', text, advice))
      : advisory('cannot-rejoin', text, advice);
  });
}

module.exports = { checkRejoining, followersOf };
