'use strict';

// A primary and a replica without Sentinels, which can swap their roles.

const { pollUntilNo } = require('./poll');
const { startRedis } = require('./redis-server');

/** @import { RedisOptions, RedisServer } from './redis-server' */
/** @typedef {{primary: RedisServer, replica: RedisServer}} Pair the servers keep these names after a failover */

const REPLICATION = { timeout: 60_000, what: 'the replica is not ready' };

/** @param {RedisServer} node */
const offsetOf = async (node) =>
  Number(/master_repl_offset:(\d+)/.exec(await node.cli('INFO', 'replication'))?.[1]);

/** @param {Pair} pair */
async function waitForReplication({ primary, replica }) {
  const offset = await offsetOf(primary);
  await pollUntilNo(
    async () => ((await offsetOf(replica)) < offset ? 'it lacks writes' : undefined),
    REPLICATION
  );
}

/**
 * Resolves when the replica has the primary's data.
 * @param {RedisOptions} [primaryOptions]
 * @param {RedisOptions} [replicaOptions]
 * @returns {Promise<Pair>}
 */
async function startPair(primaryOptions = {}, replicaOptions = primaryOptions) {
  const primary = await startRedis(primaryOptions);
  const replica = await startRedis({ ...replicaOptions, replicaOf: primary });

  // A primary sends its writes only after the replica's first acknowledgement, so only a write proves the link.
  await pollUntilNo(async () => {
    const isLinked = (await replica.cli('INFO', 'replication')).includes('master_link_status:up');
    return isLinked ? undefined : 'it has no link';
  }, REPLICATION);
  await primary.cli('SET', 'replicated', 1);
  await waitForReplication({ primary, replica });
  return { primary, replica };
}

/**
 * Swaps the roles without losing a write, and leaves the primary's connections open.
 * @param {Pair} pair
 */
async function switchOver({ primary, replica }) {
  await primary.cli('CLIENT', 'PAUSE', REPLICATION.timeout, 'WRITE');
  await waitForReplication({ primary, replica });
  await replica.cli('REPLICAOF', 'NO', 'ONE');
  await primary.cli('REPLICAOF', replica.host, replica.port);
  await primary.cli('CLIENT', 'UNPAUSE');
}

module.exports = { startPair, switchOver };
