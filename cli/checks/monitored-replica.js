'use strict';

// Sentinels that monitor a replica do not look for its master. This happens if their files are written again after a
// failover, or if they have made the master its own replica.

const { fromText } = require('../shared/address');
const { about, appFailure } = require('./finding');
const { hasCandidate, isFailoverInProgress, isSameProcess } = require('../facts/server-state');
const { nameArgument, resetCommand } = require('./commands');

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
 * @returns {{cause: string, advice: string}}
 */
function explain(chain, facts) {
  const [monitored] = chain;
  const [previous, last] = chain.slice(-2);
  const promote = `REPLICAOF NO ONE and CONFIG REWRITE on ${monitored.address}`;

  if (chain.slice(0, -1).some((node) => isSameProcess(node, last))) {
    return {
      cause: `of ${chain.length === 2 ? 'itself' : `${monitored.follows}, in a cycle`}, so there is no master`,
      advice:
        `Run ${resetCommand(facts)} on each Sentinel, ` +
        `so that none lists a node under two addresses. Then run ${promote}.`
    };
  }

  if (last.role !== 'master' && previous.link !== 'up') {
    return {
      cause: `of ${monitored.follows}, and doctor cannot reach a master at ${last.address}`,
      advice:
        `If ${last.address} has stopped, do not start it yet: it would load older data, and ${monitored.address} would copy that. ` +
        `Run ${promote}, and let ${last.address} return only as its replica. ` +
        'If it is running, check the network, and run doctor again.'
    };
  }

  return {
    cause: `of the real master ${last.address}`,
    advice: `${monitorAdvice(last.address, facts)} Do not let configuration management write sentinel.conf again.`
  };
}

/**
 * @param {Facts} facts
 * @returns {import('./types').Finding[]}
 */
function checkMonitoredReplica(facts) {
  if (!isMasterAReplica(facts)) return [];
  const { nodes, upstream = [], sentinels } = facts;
  const { cause, advice } = explain([nodes[0], ...upstream], facts);
  const caution = hasCandidate(sentinels)
    ? 'The Sentinels may promote another node within a minute, so run doctor again before you repair this. '
    : '';
  return [
    about(
      nodes[0].address,
      appFailure(
        'master-is-replica',
        `the Sentinels report ${nodes[0].address} as the master, but it is a replica ${cause}`,
        caution + advice
      )
    )
  ];
}

module.exports = { checkMonitoredReplica, isMasterAReplica };
