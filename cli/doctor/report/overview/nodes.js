'use strict';

const { counted } = require('../../../terminal/text');
const {
  isCluster,
  isLost,
  isSameProcess,
  onlineReplicas,
  viewsOf,
  writeErrorCode
} = require('../../../facts/server-state');
const { replicaState } = require('./replica');
const { byAddress, doubtful, faulty, healthy, unusableState, versionText } = require('./row');

/** @typedef {import('../../../facts/types').Facts} Facts */
/** @typedef {import('../../../facts/types').NodeFacts} NodeFacts */
/** @typedef {import('./row').Row} Row */
/** @typedef {import('./row').State} State */

/**
 * @param {Facts} facts
 * @returns {NodeFacts | undefined} the master according to the Sentinels, or the standalone Redis
 */
const masterIn = ({ nodes }) => nodes.find(({ expected }) => expected !== 'replica');

/**
 * @param {NodeFacts} master
 * @param {number | undefined} known how many replicas it should have
 * @returns {State}
 */
function masterState(master, known) {
  const code = writeErrorCode(master);
  if (code) return faulty(code === 'TIMEOUT' ? 'writes time out' : `rejects writes (${code})`);

  const online = onlineReplicas(master);
  if (online === undefined) return doubtful('replicas unknown');
  if (master.expected === 'any')
    return healthy(online > 0 ? `${counted(online, 'replica')} online` : 'no replicas');
  if (known === undefined) return doubtful(`${counted(online, 'replica')} online, total unknown`);

  const all = Math.max(known, master.replicas?.length ?? online);
  if (all === 0) return doubtful('no replicas');
  return (online === all ? healthy : doubtful)(`${online} of ${counted(all, 'replica')} online`);
}

/**
 * @param {NodeFacts} node
 * @param {number | undefined} replicaCount how many replicas the master should have
 * @param {Facts} facts
 * @returns {State}
 */
function stateOf(node, replicaCount, facts) {
  const { reach, role, loading, loadedPercent } = node;
  if (loading) return doubtful(`loading its data${loadedPercent ? `, ${Math.round(loadedPercent)} %` : ''}`);
  if (!reach.ok) return unusableState(node, facts);
  if (role === 'sentinel') return faulty('not a data node');
  if (isCluster(node)) return faulty('in cluster mode');

  const master = masterIn(facts);
  if (role === 'replica') return replicaState(node, master, facts);
  if (role !== 'master') return doubtful('unknown');
  if (node === master) return masterState(node, replicaCount);
  return faulty(master?.role === 'master' ? 'second master' : "not the Sentinels' master");
}

/**
 * @param {NodeFacts} node
 * @param {NodeFacts[]} entries of all nodes, including second addresses
 * @param {Facts} facts
 * @returns {State | undefined} what is wrong with the Sentinels' picture of a node that is healthy itself
 */
function listingFault(node, entries, { sentinels }) {
  const alias = entries.find((other) => other.address !== node.address && isSameProcess(node, other));
  if (alias) return faulty(`also listed as ${alias.address}`);
  // The lines of the Sentinels show how they see the master.
  const lost = node.role === 'replica' ? viewsOf(sentinels, node.address).filter(isLost) : [];
  return lost.length > 0 ? doubtful(`in sync, down for ${counted(lost.length, 'Sentinel')}`) : undefined;
}

/**
 * @param {NodeFacts} node
 * @param {Facts} facts
 * @returns {string} the role that it reports, or else the one that the Sentinels report
 */
function roleOf(node, { nodes }) {
  if (node.role) return node.role === 'sentinel' ? 'Sentinel' : node.role;
  return node.expected !== 'any' && nodes.includes(node) ? node.expected : 'unknown';
}

/**
 * @param {NodeFacts[]} examined
 * @param {Facts} facts
 * @returns {Row[]} the nodes that only the master or a dissenting Sentinel has mentioned
 */
function unexaminedRows(examined, facts) {
  if (facts.configuration.mode === 'standalone') return [];
  const master = masterIn(facts);
  const reported = master?.replicas?.map(({ address }) => address) ?? master?.followers ?? [];
  // The master may know an examined replica by another address, so its list counts only if it is longer.
  const replicas = reported.length >= examined.length ? reported : [];
  const masters = facts.sentinels.flatMap(({ names }) => names ?? []);

  return [...new Set([...masters, ...replicas])]
    .filter((address) => !facts.nodes.concat(examined).some((node) => node.address === address))
    .map((address) => ({
      address,
      role: replicas.includes(address) ? 'replica' : 'unknown',
      state: doubtful('unknown, not examined'),
      version: ''
    }));
}

/**
 * @param {Facts} facts
 * @param {NodeFacts[]} examined one entry for each process
 * @returns {number | undefined} how many replicas the Sentinels know, unless the ACL hides that
 */
function knownReplicas({ sentinels, nodes }, examined) {
  const counts = sentinels.flatMap(({ master, replicas }) => master?.replicas ?? replicas?.length ?? []);
  if (counts.length === 0) return undefined;
  const duplicates = nodes.filter((node) => !examined.includes(node)).length;
  return Math.max(examined.length - 1, Math.max(...counts) - duplicates);
}

/**
 * @param {Facts} facts
 * @returns {Row[]} one for each process, beginning with the master
 */
function nodeRows(facts) {
  const { nodes, unannounced = [], upstream = [] } = facts;
  const master = masterIn(facts);
  const others = [...nodes, ...unannounced, ...upstream].filter((node) => node !== master).sort(byAddress);
  const entries = master ? [master, ...others] : others;
  const examined = entries.filter((node, i) => !entries.slice(0, i).some((one) => isSameProcess(one, node)));

  const replicaCount = knownReplicas(facts, examined);
  const rows = examined.map((node) => {
    const state = stateOf(node, replicaCount, facts);
    return {
      address: node.address,
      role: roleOf(node, facts),
      state: (state.colour === 'green' && listingFault(node, entries, facts)) || state,
      version: versionText(node, node.flavour)
    };
  });
  return [...rows, ...unexaminedRows(examined, facts)];
}

module.exports = { nodeRows };
