'use strict';

const { randomUUID } = require('node:crypto');

const INTERVAL_MS = 5;
/** If the doctor is killed, the list expires. */
const EXPIRY_SECONDS = 600;

/** @typedef {{id: string, settled: number, code: string}} Entry */

/**
 * Appends numbered items to a list during an action: at regular times, without waiting for earlier ones.
 * @template T
 * @param {any} client
 * @param {() => Promise<T>} action
 * @returns {Promise<T & ReturnType<typeof summarize>>} its result, and what became of the writes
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
  write();
  await writes[0];
  await client.expire(key, EXPIRY_SECONDS);
  const timer = setInterval(write, INTERVAL_MS);
  const result = await action().finally(() => clearInterval(timer));
  const entries = await Promise.all(writes);
  const items = await client.lrange(key, 0, -1);
  await client.del(key);
  return { ...result, ...summarize(entries, items) };
}

/**
 * @param {Entry[]} entries
 * @param {string[]} items in the list, in the end
 */
function summarize(entries, items) {
  /** @type {Record<string, number>} */
  const failed = {};
  for (const { code } of entries) if (code) failed[code] = (failed[code] ?? 0) + 1;
  const there = new Set(items);
  const acknowledged = entries.filter(({ code }) => !code);
  const times = acknowledged.map(({ settled }) => settled).sort((a, b) => a - b);
  return {
    written: entries.length,
    acknowledged: acknowledged.length,
    lost: acknowledged.filter(({ id }) => !there.has(id)).length,
    repeated: items.length - there.size,
    uncertain: entries.filter(({ id, code }) => code && there.has(id)).length,
    failed,
    outage: times.reduce((longest, at, i) => (i > 0 ? Math.max(longest, at - times[i - 1]) : 0), 0)
  };
}

module.exports = { whileWriting };
