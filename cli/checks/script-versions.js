'use strict';

// Redis applies min-replicas-to-write to the writes of a script only from 6.0.17 and 6.2.7 on.

const { aboutEach, advisory } = require('./finding');

/** @import { Facts, NodeFacts } from '../facts/types' */

/** @param {NodeFacts} node */
function exemptsScripts({ version }) {
  if (!version) return false;
  const firstCorrect = version.startsWith('6.0.') ? '6.0.17' : '6.2.7';
  return version.localeCompare(firstCorrect, 'en', { numeric: true }) < 0;
}

/** @param {NodeFacts} node */
const requiresReplicas = ({ minReplicas, needsReplicas }) => Boolean(minReplicas ?? needsReplicas);

/**
 * @param {Facts} facts
 * @returns {import('./types').Finding[]}
 */
const checkScriptVersions = ({ nodes }) =>
  aboutEach(
    nodes.filter((node) => requiresReplicas(node) && exemptsScripts(node)),
    ({ address, version }) =>
      advisory(
        'min-replicas-scripts',
        `${address} has version ${version}, in which scripts pass min-replicas-to-write: ` +
          'a master without replicas still counts calls, dequeues callers and creates conferences, ' +
          'and a failover undoes that',
        'Upgrade every node to Redis 6.2.7 or newer. In the series 6.0, the first correct version is 6.0.17.'
      )
  );

module.exports = { checkScriptVersions };
