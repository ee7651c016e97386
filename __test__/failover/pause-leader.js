'use strict';

const { once } = require('node:events');
const { until } = require('../../scripts/workload/clock');

/** Shorter than any test's `failover-timeout`, at which the leader would abort. */
const MAX_HOLD_MS = 2_500;

/**
 * A Sentinel learns from INFO that a promotion has succeeded. Without INFO, it cannot announce it.
 * @param {import('../../scripts/servers/redis-server').RedisServer} leader
 * @param {string} name of the master
 * @returns {Promise<() => Promise<unknown>>} lets the leader continue
 */
async function holdAnnouncement(leader, name) {
  const sendAsInfo = (command) => leader.cli('SENTINEL', 'SET', name, 'rename-command', 'INFO', command);
  await sendAsInfo('PING');
  return () => sendAsInfo('INFO');
}

/**
 * Delays the announcement of a fault's failover until the client has written after the promotion. A client that waits
 * for the announcement still writes too late, but one on a busy machine does not have to be faster than the leader.
 * @param {import('../chaos/types').Fault} fault
 * @returns {import('../chaos/types').Fault}
 */
function withHeldAnnouncement(fault) {
  /** @param {import('../chaos/types').FaultContext} context */
  async function holdLeader({ watch, deployment, promotions, workload }) {
    // The leader has already asked the replicas for the INFO that it needs to select one.
    const { sentinel } = await watch.first(({ channel }) => channel === '+elected-leader');
    const leader = deployment.sentinels.find(({ port }) => port === sentinel);
    const release = await holdAnnouncement(leader, deployment.name);

    await until(() => {
      const promotion = promotions.turns.find(({ role }) => role === 'master');
      return promotion !== undefined && workload.hasWrittenAfter(promotion.at);
    }, MAX_HOLD_MS);
    await release();
  }
  const inject = async (context) => (await Promise.all([fault.inject(context), holdLeader(context)]))[0];
  return { ...fault, inject };
}

/**
 * Starts a failover whose promotion is never announced, and pauses its leader once the client uses the promoted replica.
 * @param {any} deployment
 * @param {any} client a connected client
 * @returns {Promise<any>} the leading Sentinel
 */
async function pauseLeaderAfterPromotion({ sentinels: [leader], name }, client) {
  await holdAnnouncement(leader, name);
  await Promise.all([once(client, 'node'), leader.cli('SENTINEL', 'FAILOVER', name)]);
  leader.pause();
  return leader;
}

module.exports = { holdAnnouncement, pauseLeaderAfterPromotion, withHeldAnnouncement };
