'use strict';

const { randomUUID } = require('node:crypto');

/** @import { Client } from '../connection/types' */

const INTERVAL_MS = 5;
/** The list expires if doctor is killed before it can delete it. */
const EXPIRY_SECONDS = 600;

/** @typedef {{id: string, settled: number, code: string}} Entry */

/**
 * Appends numbered items to a list at a fixed rate while an action runs, without waiting for the replies.
 * @template T
 * @param {Client} client
 * @param {() => Promise<T>} action
 * @returns {Promise<T & ReturnType<typeof summarize>>} the result of the action, and the statistics of the writes
 */
async function whileWriting(client, action) {
  const key = `jambonz:doctor:${randomUUID()}`;
  /** @type {Promise<Entry>[]} */
  const writes = [];
  const write = () => {
    const id = String(writes.length);
    const settle = (code = '') => ({ id, settled: performance.now(), code });
    writes.push(
      client.rpush(key, id).then(
        () => settle(),
        (/** @type {any} */ error) => settle(String(error.code))
      )
    );
  };

  // The first write creates the list, so that it can get its expiry.
  write();
  const [{ code }, hasExpiry] = await Promise.all([writes[0], client.expire(key, EXPIRY_SECONDS)]);
  if (!hasExpiry) throw new Error(`the first one was not stored (${code || 'lost'})`);

  const timer = setInterval(write, INTERVAL_MS);
  const result = await action().finally(() => clearInterval(timer));

  const entries = await Promise.all(writes);
  const items = await client.lrange(key, 0, -1);
  await client.del(key);
  return { ...result, ...summarize(entries, items) };
}

/**
 * @param {Entry[]} entries
 * @param {string[]} items the final contents of the list
 */
function summarize(entries, items) {
  /** @type {Record<string, number>} */
  const failed = {};
  for (const { code } of entries) if (code) failed[code] = (failed[code] ?? 0) + 1;

  const stored = new Set(items);
  const acknowledged = entries.filter(({ code }) => !code);
  const times = acknowledged.map(({ settled }) => settled).sort((a, b) => a - b);
  return {
    written: entries.length,
    acknowledged: acknowledged.length,
    lost: acknowledged.filter(({ id }) => !stored.has(id)).length,
    repeated: items.length - stored.size,
    uncertain: entries.filter(({ id, code }) => code && stored.has(id)).length,
    failed,
    outage: times.reduce((longest, at, i) => (i > 0 ? Math.max(longest, at - times[i - 1]) : 0), 0)
  };
}

module.exports = { whileWriting };
