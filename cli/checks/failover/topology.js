'use strict';

// A Sentinel takes each address for a process of its own, and each replica for one of its master. It compares neither
// run ids nor replication ids, so this step does.
//
// If no leader would select the replica, `node-listed-twice` is advisory, and `replica-foreign` is a warning. A master
// that is listed twice is a failure, unless the failover is planned.

const { fromText } = require('../../shared/address');
const { about, advisory, failoverFailure, warning } = require('../finding');
const { isAvailable, isSameProcess } = require('../../facts/server-state');
const { resetCommand } = require('../commands');

/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../../facts/types').NodeFacts} NodeFacts */
/** @typedef {import('./scene').Scene} Scene */

/**
 * @param {string} address of a node
 * @param {Scene} scene
 * @returns {string[]} the other addresses at which a remaining Sentinel reaches that process, and takes it for a replica
 */
function aliasesOf(address, scene) {
  const listed = scene.remaining.flatMap(({ replicas = [] }) => replicas.filter(isAvailable));
  if (address !== scene.master && !listed.some((one) => one.address === address)) return [];

  // A Sentinel's run id can be ten seconds old.
  const processAt = (/** @type {string} */ at) => ({
    address: at,
    runId: scene.nodeAt(at)?.runId ?? listed.find((one) => one.address === at)?.runId
  });
  // If one Sentinel lists a name and another its IP address, each of them knows the process only once.
  const isSecondEntry = (/** @type {string} */ other) =>
    !scene.isSameEndpoint(address, other) ||
    scene.remaining.some(({ names, replicas = [] }) => {
      const entries = [names, ...replicas.map((one) => one.address)];
      return entries.includes(address) && entries.includes(other);
    });

  return [...new Set(listed.map((one) => one.address))].filter(
    (other) =>
      other !== address && isSameProcess(processAt(address), processAt(other)) && isSecondEntry(other)
  );
}

/**
 * @param {string} address of a replica
 * @param {Scene} scene
 * @returns {boolean} whether that process fails with the master, under any of its addresses
 */
const failsWithMaster = (address, scene) =>
  [address, ...aliasesOf(address, scene)].some((one) => scene.fails(one));

/**
 * @param {NodeFacts | undefined} replica
 * @param {Scene} scene
 * @returns {boolean} whether it has the data of another master than the Sentinels'
 */
function isForeign(replica, { facts, masterNode: master }) {
  if (replica?.role !== 'replica' || master?.role !== 'master') return false;
  const { replicationId: id, offset = 0, follows, link } = replica;
  if (!id || !master.replicationId || id === master.replicationId) return false;
  // It gets the master's data when it has connected.
  if (link !== 'up' && follows === master.address) return false;

  // During a failover, a replica follows the old master or the new one. Both are listed, unless the old one is gone.
  const isBehind = id === master.previousHistory?.id;
  const isAhead = replica.previousHistory?.id === master.replicationId;
  if (isBehind && offset <= Number(master.previousHistory?.offset)) return false;
  const followsListedNode = facts.nodes.some(
    (node) => node.address === follows || (node.role === 'master' && node.replicationId === id)
  );
  return !((isBehind || isAhead) && followsListedNode);
}

/**
 * @param {string} address of a replica
 * @param {Scene} scene
 * @returns {boolean} whether its promotion would leave the apps without a master, or without their data
 */
const isUnfit = (address, scene) =>
  aliasesOf(address, scene).length > 0 || isForeign(scene.nodeAt(address), scene);

/**
 * @param {string} address
 * @param {string[]} successors
 * @param {Scene} scene
 * @returns {Finding[]}
 */
function checkAliases(address, successors, scene) {
  const all = [address, ...aliasesOf(address, scene)].sort();
  if (all.length === 1) return [];

  const isMaster = address === scene.master;
  // The Sentinels demote a listed replica that reports the master role, unless a planned failover comes first.
  const isFatal = all.some((one) => successors.includes(one)) || (isMaster && !scene.isPlanned);
  const outcome = isMaster ? 'they will make the master' : 'if they promote it, they make it';
  return [
    about(
      all.map((one) => ({ address: one })),
      (isFatal ? failoverFailure : advisory)(
        'node-listed-twice',
        `the Sentinels list one process as ${all.join(' and ')}: ${outcome} its own replica`,
        `To remove the duplicate, run ${resetCommand(scene.facts)} on each Sentinel, ` +
          'one after the other, while the master is up. ' +
          'To avoid it, "sentinel monitor" must name the address that the node announces as a replica. ' +
          'If you change replica-announce-ip for that, run CLIENT KILL TYPE replica on the master before the reset.'
      )
    )
  ];
}

/**
 * @param {NodeFacts} node
 * @param {string[]} successors
 * @param {Scene} scene
 * @returns {Finding[]}
 */
function checkHistory(node, successors, scene) {
  // The selection reports a replica without a link.
  if (node.link !== 'up' || !isForeign(node, scene)) return [];
  const { host, port } = fromText(scene.master);
  return [
    about(
      node.address,
      (successors.includes(node.address) ? failoverFailure : warning)(
        'replica-foreign',
        `${node.address} replicates from ${node.follows}, which has other data than the master ${scene.master}: ` +
          "if the Sentinels promote it, its data replaces all of the apps' data",
        `If it belongs to this deployment, run REPLICAOF ${host} ${port} and CONFIG REWRITE on it. ` +
          `Otherwise run ${resetCommand(scene.facts)} on each Sentinel, ` +
          'before they take it from its master.'
      )
    )
  ];
}

/**
 * @param {string[]} successors the replicas that a leader may select
 * @param {Scene} scene
 * @returns {Finding[]} failures for those replicas, and warnings for the others
 */
function checkTopology(successors, scene) {
  const { nodes, unannounced = [] } = scene.facts;
  const compared = [scene.masterNode, ...successors.map((address) => scene.nodeAt(address))];
  if (compared.some((node) => node?.reach.ok && !node.replicationId))
    scene.unchecked.add("the nodes' replication ids");

  return [...nodes, ...unannounced].flatMap((node) => [
    ...checkAliases(node.address, successors, scene),
    ...checkHistory(node, successors, scene)
  ]);
}

module.exports = { aliasesOf, checkTopology, failsWithMaster, isForeign, isUnfit };
