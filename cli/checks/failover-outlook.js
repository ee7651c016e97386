'use strict';

// What to expect when a Sentinel flags its master, or a node has another role than the Sentinels report.

const { hasCandidate, isFailoverInProgress, isLost } = require('../facts/server-state');
const { majorityOf } = require('./majority');
const { isMasterAReplica } = require('./monitored-replica');

/** @typedef {import('../facts/types').Facts} Facts */

const RUN_AGAIN = 'Run this command again in 30 seconds.';
const FAILOVER_NEAR = `A failover is in progress or about to start. ${RUN_AGAIN}`;
/** For a listed replica that reports the master role, such as the old master after a failover. */
const DEMOTION_ADVICE = `The Sentinels make it a replica if their master is healthy. ${RUN_AGAIN}`;

/**
 * @param {Facts} facts
 * @returns {string | undefined} why the Sentinels do not replace their master now
 */
function whyNoFailover({ sentinels, nodes }) {
  if (!hasCandidate(sentinels)) return 'no replica can be promoted';
  if (isFailoverInProgress(sentinels)) return undefined;

  const { reachable, needed, quorum } = majorityOf(sentinels);
  if (reachable < needed) return 'too few Sentinels can vote';
  const isUp = nodes.some(({ expected, role }) => expected === 'master' && role === 'master');
  const lost = sentinels.filter(({ master }) => master && isLost(master));
  return isUp && lost.length < quorum ? 'too few Sentinels consider the master down' : undefined;
}

/**
 * @param {Facts} facts
 * @returns {string} advice that announces a failover only if one is possible
 */
function failoverOutlook(facts) {
  if (isMasterAReplica(facts)) return "The Sentinels' master is a replica. Repair that first.";
  const obstacle = whyNoFailover(facts);
  return obstacle ? `No failover can start now, because ${obstacle}. ${RUN_AGAIN}` : FAILOVER_NEAR;
}

module.exports = { DEMOTION_ADVICE, FAILOVER_NEAR, failoverOutlook, whyNoFailover };
