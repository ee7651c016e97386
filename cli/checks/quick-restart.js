'use strict';

// A crashed master that restarts before the Sentinels notice stays the master, and its replicas copy what it has
// loaded. A server does not report its restart delay, so doctor can only recognise deployments that are safe.

const { DOCS } = require('../shared/docs');
const { advisory } = require('./finding');

/**
 * The only evidence of a delay: every unit from `setup` has had this path and this `RestartSec`. A container does not
 * show whether its command waits.
 */
const UNIT = { configFile: '/etc/jambonz-redis/redis/redis.conf', restartDelayMs: 10_000 };
/** The time from down-after-milliseconds to the promotion. */
const ELECTION_MS = 2000;

/**
 * @param {import('../facts/types').Facts} facts
 * @returns {import('./types').Finding[]}
 */
function checkQuickRestart({ sentinels, nodes }) {
  if (!sentinels.some(({ names }) => names)) return [];
  const downAfter = Math.max(...sentinels.map(({ master }) => master?.downAfter ?? 0));
  const isUnitDelayEnough = downAfter + ELECTION_MS <= UNIT.restartDelayMs;

  // A node that saves nothing is reported as `no-persistence`.
  const isExposed = nodes
    .filter(({ reach, appendOnly, snapshots }) => reach.ok && !appendOnly && snapshots !== false)
    .some(({ configFile }) => configFile !== UNIT.configFile || !isUnitDelayEnough);
  if (!isExposed) return [];

  // Most healthy deployments see this in every report, so it takes only two lines.
  const text = 'a crashed master erases recent writes unless its restart is delayed';
  return [advisory('quick-restart', text, `${DOCS}/production.md#if-the-master-crashes`)];
}

module.exports = { checkQuickRestart };
