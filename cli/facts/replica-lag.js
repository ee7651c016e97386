'use strict';

// The `lag` that a master reports is only the age of the replica's last acknowledgement. And under load, two
// offsets differ merely because they were read at different moments. So a replica gets time to reach the
// master's offset.

const { fromText } = require('../shared/address');
const { until } = require('../shared/until');
const { ask, dial, nodeAccess } = require('../connection/dial');
const { parseInfo } = require('../connection/replies');

/** @import { AppOptions } from '../connection/types' */
/** @import { Facts, NodeFacts } from './types' */

/**
 * @typedef {object} Lag
 * @property {boolean} isMeasured whether doctor has asked the replica, and does not depend on the master's report
 * @property {number} bytes how much of the master's data the replica lacks, or 0 if that may be due to the load
 * @property {number} [silentSeconds] the age of its last acknowledgement, if that is above the limit
 * @property {boolean} exceedsLimit
 */

const CATCH_UP_TIMEOUT_MS = 1000;
const POLL_INTERVAL_MS = 50;
const MAX_LAG_SECONDS = 5;
/** This limit applies only to a replica that doctor cannot ask. It acknowledges its offset once a second. */
const MAX_LAG_BYTES = 10 * 1024 * 1024;

/**
 * @param {NodeFacts} replica
 * @param {NodeFacts} master
 * @param {AppOptions} options of the app
 * @returns {Promise<Pick<NodeFacts, 'missingBytes' | 'isOverdue'>>} empty if the replica stops reporting its offset
 */
async function measure(replica, { offset: target = 0, offsetReadAt = performance.now() }, options) {
  let missing = target - (replica.offset ?? 0);
  if (missing <= 0) return { missingBytes: 0, isOverdue: false };

  const { client } = await dial({ ...fromText(replica.address), ...nodeAccess(options) });
  if (!client) return {};
  const isSettled = async () => {
    const info = parseInfo(await ask(client, [], 'info', 'replication'));
    missing =
      info.master_replid === replica.replicationId ? target - Number(info.slave_repl_offset) : Number.NaN;
    return !(missing > 0);
  };

  try {
    await until(isSettled, CATCH_UP_TIMEOUT_MS, POLL_INTERVAL_MS);
    const missingBytes = Math.max(0, missing);
    const timeLeft = offsetReadAt + MAX_LAG_SECONDS * 1000 - performance.now();
    if (missing > 0) await until(isSettled, timeLeft, POLL_INTERVAL_MS);
    return Number.isNaN(missing) ? {} : { missingBytes, isOverdue: missing > 0 };
  } finally {
    client.disconnect();
  }
}

/**
 * Measures each replica that has a link, and whose offset can be compared with the master's.
 * @param {Facts} facts
 * @param {AppOptions} options of the app
 */
async function collectReplicaLag({ nodes, unannounced = [] }, options) {
  const master = nodes.find(({ expected, role }) => expected === 'master' && role === 'master');
  if (master?.offset === undefined) return;

  const linked = [...nodes, ...unannounced].filter(
    (node) => node.link === 'up' && node.replicationId === master.replicationId
  );
  await Promise.all(
    linked.map(async (replica) => Object.assign(replica, await measure(replica, master, options)))
  );
}

/**
 * The table of servers, the finding `replica-lags` and `--watch` all use this.
 * @param {string} address of a replica
 * @param {NodeFacts | undefined} master
 * @param {Facts} facts
 * @returns {Lag | undefined} undefined if neither the replica nor the master shows it
 */
function lagOf(address, master, { nodes, unannounced = [] }) {
  if (master?.offset === undefined) return undefined;
  const replica = [...nodes, ...unannounced].find((node) => node.address === address);
  const entry = master.replicas?.find((one) => one.address === address && one.state === 'online');
  const silentSeconds = entry && entry.lag > MAX_LAG_SECONDS ? entry.lag : undefined;
  const isSilent = silentSeconds !== undefined;

  if (replica?.missingBytes !== undefined) {
    const { missingBytes: bytes, isOverdue = false } = replica;
    return { isMeasured: true, bytes, silentSeconds, exceedsLimit: isSilent || isOverdue };
  }
  if (!entry) return undefined;

  const unacknowledged = master.offset - entry.offset;
  const exceedsLimit = isSilent || unacknowledged > MAX_LAG_BYTES;
  return { isMeasured: false, bytes: exceedsLimit ? unacknowledged : 0, silentSeconds, exceedsLimit };
}

module.exports = { MAX_LAG_SECONDS, collectReplicaLag, lagOf };
