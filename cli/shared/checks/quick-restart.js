'use strict';

// A crashed master that restarts before the Sentinels notice stays the master, and its replicas copy what it has
// loaded. A server does not report its restart delay, so doctor can only recognise deployments that are safe.

const { DOCS } = require('../docs');
const { findingsAbout } = require('../finding');

const { advisory } = findingsAbout('memory');

/** @typedef {import('../types').NodeFacts} NodeFacts */

/** Every version of `redis-native setup` has used these values. */
const SETUP = {
  configFile: '/etc/jambonz-redis/redis/redis.conf',
  users: ['app', 'operator'],
  backlogSize: 64 * 1024 * 1024
};

/**
 * With systemd, only the unit from `setup` uses its path. In a container the path is the usual one, so the settings
 * identify the node.
 * @param {NodeFacts} node
 */
function isFromSetup({ configFile, supervisor, user = '', backlogSize }) {
  if (supervisor === 'systemd') return configFile === SETUP.configFile;
  return configFile === SETUP.configFile || (SETUP.users.includes(user) && backlogSize === SETUP.backlogSize);
}

/**
 * @param {import('../types').Facts} facts
 * @returns {import('../types').Finding[]}
 */
function checkQuickRestart({ sentinels, nodes }) {
  const downAfter = Math.max(0, ...sentinels.map(({ master }) => master?.downAfter ?? 0));
  // During a migration, the old Redis runs beside nodes from `setup`. So one such node is enough to skip the check.
  if (!sentinels.some(({ names }) => names) || nodes.some(isFromSetup)) return [];

  // A node that saves nothing is reported as `no-persistence`.
  const exposed = nodes.filter(
    ({ reach, appendOnly, snapshots }) => reach.ok && !appendOnly && snapshots !== false
  );
  if (exposed.length === 0) return [];

  const delay = downAfter > 0 ? `down-after-milliseconds (${downAfter})` : 'down-after-milliseconds';
  return [
    advisory(
      'quick-restart',
      'doctor cannot see how soon a crashed node restarts: ' +
        'a master that is back before the failover erases all writes since its last snapshot, ' +
        `on the replicas too (${exposed.map(({ address }) => address).join(', ')})`,
      `Delay restarts for some seconds more than ${delay}, for example with RestartSec in systemd. ` +
        "Debian's packages, Docker and Kubernetes restart at once. " +
        `See ${DOCS}/production.md#if-the-master-crashes`
    )
  ];
}

module.exports = { checkQuickRestart };
