'use strict';

// The `lag` that a master reports is only the age of the replica's last acknowledgement. And under load, two
// offsets differ merely because they were read at different moments. So a replica gets time to reach the
// master's offset.

const { fromText } = require('../shared/address');
const { until } = require('../shared/until');
const { ask, dial, nodeAccess } = require('../connection/dial');
const { parseInfo } = require('../connection/replies');

/** @typedef {import('./types').NodeFacts} NodeFacts */

const CATCH_UP_TIMEOUT_MS = 1000;
const POLL_INTERVAL_MS = 50;

/**
 * @param {NodeFacts} replica
 * @param {number} target the master's offset
 * @param {any} options of the app
 * @returns {Promise<number>} how many bytes up to that offset the replica still lacks after the timeout
 */
async function missingBytes({ address, offset = 0 }, target, options) {
  let reached = offset;
  if (reached >= target) return 0;

  const { client } = await dial({ ...fromText(address), ...nodeAccess(options) });
  if (!client) return target - reached;
  const hasCaughtUp = async () => {
    const info = parseInfo(await ask(client, [], 'info', 'replication'));
    reached = Number(info.slave_repl_offset ?? reached);
    return reached >= target;
  };
  await until(hasCaughtUp, CATCH_UP_TIMEOUT_MS, POLL_INTERVAL_MS).finally(() => client.disconnect());
  return Math.max(0, target - reached);
}

/**
 * Sets `missingBytes` of each replica that has a link, and whose offset can be compared with the master's.
 * @param {import('./types').Facts} facts
 * @param {any} options of the app
 */
async function collectReplicaLag({ nodes, unannounced = [] }, options) {
  const master = nodes.find(({ expected, role }) => expected === 'master' && role === 'master');
  if (master?.offset === undefined) return;

  const { offset, replicationId } = master;
  const linked = [...nodes, ...unannounced].filter(
    (node) => node.link === 'up' && node.replicationId === replicationId
  );
  await Promise.all(
    linked.map(async (replica) => {
      replica.missingBytes = await missingBytes(replica, offset, options);
    })
  );
}

module.exports = { collectReplicaLag };
