'use strict';

// Sentinels that monitor a replica do not look for its master. This happens if their files are written again after a
// failover, or if they have made the master its own replica.

const { fromText } = require('../shared/address');
const { about, appFailure } = require('./finding');
const { followedBy } = require('./urgent-advice');
const { hasCandidate, isFailoverInProgress, isSameProcess } = require('../facts/server-state');
const { PROCEDURE, RECOVERY_PAGE, nameArgument } = require('./commands');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('../facts/types').NodeFacts} NodeFacts */

/**
 * @param {Facts} facts
 * @returns {boolean} whether the Sentinels' master is a replica, and no failover explains that
 */
function isMasterAReplica({ upstream, sentinels, client }) {
  // The client connects last. If it has found a master, the Sentinels have changed theirs since doctor asked them.
  if (!upstream || !client?.error) return false;
  return !(isFailoverInProgress(sentinels) && hasCandidate(sentinels));
}

/**
 * @param {string} address of the real master
 * @param {Facts} facts
 * @returns {string} the commands that make the Sentinels monitor it
 */
function monitorAdvice(address, facts) {
  const { configuration, sentinels } = facts;
  const name = nameArgument(facts);
  const { host, port } = fromText(address);
  const {
    quorum = '<quorum>',
    downAfter,
    failoverTimeout
  } = sentinels.find(({ master }) => master)?.master ?? {};

  // A Sentinel that still has the old address would pass it on to the others.
  return (
    `Run SENTINEL REMOVE ${name} on all Sentinels. Then run on each: ` +
    `SENTINEL MONITOR ${name} ${host} ${port} ${quorum}, ` +
    `SENTINEL SET ${name} down-after-milliseconds ${downAfter ?? '<ms>'}, ` +
    `and SENTINEL SET ${name} failover-timeout ${failoverTimeout ?? '<ms>'}. ` +
    `REMOVE also deletes the other settings for "${configuration.masterName}"${configuration.password ? ', such as auth-user and auth-pass' : ''}, ` +
    'so copy them from sentinel.conf first, and set them again.'
  );
}

/**
 * @param {NodeFacts[]} chain the Sentinels' master, and the nodes from which it replicates
 * @param {Facts} facts
 * @returns {{cause: string, advice: string, instructions?: import('./types').Instruction[]}}
 */
function explain(chain, facts) {
  const [monitored] = chain;
  const [previous, last] = chain.slice(-2);

  if (chain.slice(0, -1).some((node) => isSameProcess(node, last))) {
    const cycle = chain.length === 2 ? 'itself' : `${monitored.follows}, in a cycle`;
    return { cause: `of ${cycle}, so there is no master`, ...PROCEDURE };
  }

  if (last.role !== 'master' && previous.link !== 'up') {
    return {
      cause: `of ${monitored.follows}, and doctor cannot reach a master at ${last.address}`,
      ...followedBy(
        PROCEDURE,
        `If ${last.address} is running, check the network instead, and run doctor again.`
      )
    };
  }

  const caution = hasCandidate(facts.sentinels)
    ? 'The Sentinels may promote another node within a minute, so run doctor again before you repair this. '
    : '';
  return {
    cause: `of the real master ${last.address}`,
    advice:
      `${caution}${monitorAdvice(last.address, facts)} Do not let configuration management write sentinel.conf again. ` +
      `If another node may have newer data than ${last.address}, follow ${RECOVERY_PAGE} instead.`
  };
}

/**
 * @param {Facts} facts
 * @returns {import('./types').Finding[]}
 */
function checkMonitoredReplica(facts) {
  if (!isMasterAReplica(facts)) return [];
  const { nodes, upstream = [] } = facts;
  const { cause, advice, instructions } = explain([nodes[0], ...upstream], facts);
  const text = `the Sentinels report ${nodes[0].address} as the master, but it is a replica ${cause}`;
  return [about(nodes[0].address, { ...appFailure('master-is-replica', text, advice), instructions })];
}

module.exports = { checkMonitoredReplica, isMasterAReplica };
