'use strict';

const { isSentinel } = require('../../../checks/majority');
const { isFailoverInProgress, isLost } = require('../../../facts/server-state');
const { byAddress, doubtful, faulty, healthy, unusableState, versionText } = require('./row');

/** @typedef {import('../../../facts/types').Facts} Facts */
/** @typedef {import('../../../facts/types').SentinelFacts} SentinelFacts */

/**
 * @param {SentinelFacts} sentinel
 * @param {Facts} facts
 * @returns {import('./row').State} the master that it names, and the most important remark
 */
function stateOf(sentinel, facts) {
  const { reach, names, master, tilt } = sentinel;
  if (!reach.ok) return unusableState(sentinel, facts);
  if (!isSentinel(sentinel)) return faulty('not a Sentinel');
  if (names === null) return faulty('does not monitor the master');
  if (names === undefined) return doubtful('unknown');

  const text = `names ${names}`;
  if (facts.strangers?.includes(sentinel)) return faulty(`${text}, other deployment`);
  const monitoring = facts.sentinels.filter((one) => one.names);
  const isInMajority = monitoring.filter((one) => one.names === names).length > monitoring.length / 2;
  if (!isInMajority) return faulty(`${text}, disagrees`);

  if (tilt) return doubtful(`${text}, in TILT mode`);
  if (isFailoverInProgress([sentinel])) return doubtful(`${text}, failing over`);
  if (facts.nodes.some(({ address, role }) => address === names && role === 'replica'))
    return faulty(`${text}, a replica`);
  if (master && isLost(master)) return faulty(`${text}, sees it down`);
  return master && tilt === false ? healthy(text) : doubtful(`${text}, health unknown`);
}

/**
 * @param {Facts} facts
 * @returns {import('./row').Row[]}
 */
function sentinelRows(facts) {
  const { sentinels, strangers = [], nodes } = facts;
  // A node that is also in the list of Sentinels already has its line.
  const hasNodeRow = (/** @type {SentinelFacts} */ one) =>
    one.reach.ok && !isSentinel(one) && nodes.some(({ address }) => address === one.address);

  return [...sentinels.toSorted(byAddress), ...strangers]
    .filter((one) => !hasNodeRow(one))
    .map((sentinel) => {
      // The facts of a Sentinel do not say whether it is Redis or Valkey, but a node of the same version does.
      const flavour = nodes.find(({ version }) => version === sentinel.version)?.flavour;
      return {
        address: sentinel.address,
        role: sentinel.reach.ok && !isSentinel(sentinel) ? 'node' : 'Sentinel',
        state: stateOf(sentinel, facts),
        version: versionText(sentinel, flavour)
      };
    });
}

module.exports = { sentinelRows };
