'use strict';

// Checks the keys that several apps write: the order of their writes, and the helpers' counters.

const { toObject } = require('../../scripts/servers/resp-client');

/** @typedef {import('./types').Entry} Entry */

/** @param {Entry} entry */
const isAcknowledged = (entry) => entry.code === '';

/** @param {Entry} write @param {number} time */
const acknowledgedBefore = (write, time) => isAcknowledged(write) && Number(write.settled) < time;

/**
 * Counts list items that were executed after an item whose RPUSH began only after they had been acknowledged.
 * @param {Map<string, Entry>} writes by id
 * @param {string[]} list in the order of execution
 */
function latePushes(writes, list) {
  let latestIssued = 0;
  let late = 0;
  for (const write of list.flatMap((id) => writes.get(id) ?? [])) {
    if (acknowledgedBefore(write, latestIssued)) late++;
    latestIssued = Math.max(latestIssued, write.issued);
  }
  return late;
}

/**
 * Counts fields whose final value was acknowledged before another executed write to that field began.
 * @param {Map<string, Entry>} writes by id
 * @param {Record<string, string>} hash
 */
function staleFields(writes, hash) {
  const stale = new Set();
  for (const write of writes.values()) {
    if (write.kind !== 'overwrite' || !(write.id in hash)) continue;
    const [field] = write.id.split(':');
    const winner = writes.get(hash[field]);
    if (winner && acknowledgedBefore(winner, write.issued)) stale.add(field);
  }
  return stale.size;
}

/**
 * @param {Entry[]} entries of all apps
 * @param {{list: string[], hash: Record<string, string>, counters: Record<string, number>}} final `counters`: how many
 *   calls of each helper the master has counted
 */
function checkSharedKeys(entries, { list, hash, counters }) {
  const writes = new Map(entries.map((entry) => [entry.id, entry]));
  let counterError = 0;
  let counterLost = 0;
  for (const [helper, counted] of Object.entries(counters)) {
    const calls = entries.filter(({ kind, id }) => kind === 'counter' && id === helper);
    counterError += Math.abs(counted - calls.length);
    counterLost += Math.max(0, calls.filter(isAcknowledged).length - counted);
  }
  const missing = entries.filter(
    (entry) => entry.kind === 'overwrite' && isAcknowledged(entry) && !(entry.id in hash)
  );
  return {
    outOfOrder: latePushes(writes, list) + staleFields(writes, hash),
    lost: missing.length + counterLost,
    counted: Object.values(counters).reduce((sum, each) => sum + each, 0),
    counterError,
    counterLost
  };
}

/** @param {import('../../scripts/workload/final-state').FinalState} final */
async function readSharedKeys({ node, list }) {
  const [up, down] = await node.cli('MGET', 'counter:incrKey', 'counter:decrKey');
  const hash = toObject(await node.cli('HGETALL', 'shared'));
  return { list, hash, counters: { incrKey: Number(up), decrKey: -Number(down) } };
}

module.exports = { checkSharedKeys, readSharedKeys };
