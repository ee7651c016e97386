'use strict';

// A master that no replica follows may have started with old data, or with none. Doctor cannot tell, and each node that
// joins that master replaces its own data.

const { isLost, isSameProcess, onlineReplicas } = require('../facts/server-state');
const { RECOVERY_PAGE } = require('./commands');
const { mayChangeServers } = require('./missing-master');
const { worstFirst } = require('./order');
const { stoppedMaster } = require('./stopped-master');

/** @import { Facts } from '../facts/types' */
/** @import { Finding, FindingId } from './types' */

const PRECAUTION =
  'so another node may have newer data, which replication would erase. ' +
  "As a precaution, first save and copy the other nodes' data " +
  `(only this step: ${RECOVERY_PAGE}#2-save-and-copy-the-data).`;

/** @type {FindingId[]} their advice can restore a link, which is harmless only while there is no master */
const RESTORING_A_LINK = ['cannot-rejoin', 'no-password', 'password-not-needed', 'wait-replicas-not-met'];

/**
 * @param {Facts} facts
 * @returns {string | undefined} why the Sentinels' master, which is running, may lack the data of another node
 */
function doubtAboutMaster(facts) {
  const { nodes, sentinels } = facts;
  const master = nodes.find(({ expected }) => expected === 'master');
  if (!master || stoppedMaster(facts) || master.role === 'replica') return undefined;

  if (nodes.some((node) => node.role === 'master' && !isSameProcess(node, master)))
    return 'There are two masters';
  if (sentinels.some(({ names }) => names && !nodes.some(({ address }) => address === names)))
    return 'There may be two masters';

  // If the master does not list its replicas, the Sentinels may know their links.
  const online = onlineReplicas(master);
  const lists = sentinels.flatMap(({ replicas }) => (replicas ? [replicas] : []));
  const seemsAlone = lists.length > 0 && !lists.flat().some((one) => one.link === 'ok' && !isLost(one));
  return (online === undefined ? seemsAlone : online === 0) ? 'The master has no replica online' : undefined;
}

/** @param {Finding} finding */
const mayStartReplication = (finding) =>
  !finding.consequence && (mayChangeServers(finding) || RESTORING_A_LINK.includes(finding.id));

/**
 * Puts a precaution before the first advice that could make a node replicate from such a master.
 * @param {Facts} facts
 * @param {Finding[]} findings
 * @returns {Finding[]}
 */
function withLoneMaster(facts, findings) {
  const doubt = doubtAboutMaster(facts);
  const [first] = worstFirst(findings.filter(mayStartReplication));
  if (!doubt || !first) return findings;

  const cautious = { ...first, advice: `${doubt}, ${PRECAUTION} ${first.advice}` };
  return [cautious, ...findings.filter((finding) => finding !== first)];
}

module.exports = { withLoneMaster };
