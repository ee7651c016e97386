'use strict';

// The Sentinel that leads a planned failover. After a stall of two seconds, a Sentinel is in TILT mode for 30 seconds.
// It then accepts SENTINEL FAILOVER, but takes the next step only when that mode ends.

const { roleOf, tryCall } = require('../connection/instance');
const { toText } = require('../shared/address');
const { parseInfo, toObject } = require('../connection/replies');

/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../connection/instance').Instance} Instance */

/**
 * @param {Instance} sentinel
 * @returns {Promise<boolean | undefined>} undefined if it denies INFO or does not reply
 */
async function isInTilt(sentinel) {
  const { sentinel_tilt: tilt } = parseInfo(await tryCall(sentinel, 'info', 'sentinel'));
  return tilt === undefined ? undefined : tilt === '1';
}

/**
 * @param {Instance[]} sentinels
 * @returns {Promise<Instance[]>} those that are not in TILT mode, or else those that may not be; rejects if all are
 */
async function possibleLeaders(sentinels) {
  const tilts = await Promise.all(sentinels.map(isInTilt));
  const working = sentinels.filter((_, i) => tilts[i] === false);
  if (working.length > 0) return working;

  const unknown = sentinels.filter((_, i) => tilts[i] === undefined);
  if (unknown.length > 0) return unknown;

  const addresses = sentinels.map(({ address }) => address).join(', ');
  throw new Error(
    `a Sentinel in TILT mode cannot lead a failover: ${addresses}. ` +
      'That mode ends 30 seconds after a stall or a clock change. ' +
      'Try again then.'
  );
}

/**
 * @param {Topology} topology
 * @param {Instance} leader
 * @returns {Promise<boolean>} whether it confirms that it has no failover in progress
 */
async function isIdle({ name }, leader) {
  const { flags } = toObject(await tryCall(leader, 'sentinel', 'master', name));
  return flags !== undefined && !flags.split(',').includes('failover_in_progress');
}

/**
 * Cancels a failover that waits for the end of TILT mode. Only SENTINEL RESET does that. The leader then discovers
 * the replicas and the other Sentinels again through the master, within ten seconds.
 * @param {Topology} topology
 * @param {Instance} leader
 * @returns {Promise<boolean>} whether a failover was cancelled
 */
async function cancelIfInTilt(topology, leader) {
  const { name, master } = topology;
  if (!(await isInTilt(leader)) || (await isIdle(topology, leader))) return false;

  // If the leader has already announced the new master, a reset would make it report the old one with the new
  // epoch. So reset it only while it reports the old master.
  const [host, port] = (await tryCall(leader, 'sentinel', 'get-master-addr-by-name', name)) ?? [];
  if (host === undefined || toText({ host, port }) !== master.address) return false;
  // If the old master is down, the failover is needed.
  if ((await roleOf(master)).role !== 'master') return false;

  const pattern = name.replace(/[*?[\\]/g, '\\$&');
  return (await tryCall(leader, 'sentinel', 'reset', pattern)) === 1;
}

/**
 * @param {Topology} topology
 * @param {Instance} leader of a failover that this process no longer attends
 * @returns {Promise<string[]>} a warning, unless that failover has certainly ended
 */
async function unfinishedFailover(topology, leader) {
  if (await isIdle(topology, leader)) return [];
  return [
    'The failover may still happen, without a write pause, so acknowledged writes may be lost: ' +
      `Sentinel ${leader.address} has not confirmed its end. ` +
      'Restart that Sentinel to cancel it, and check the master with doctor.'
  ];
}

module.exports = { cancelIfInTilt, possibleLeaders, unfinishedFailover };
