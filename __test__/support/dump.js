'use strict';

const { isRecordKey } = require('./record-key');

/** Expiries are compared in steps of ten seconds, so that a slow machine does not turn 100 into 99. */
const STEP_MS = 10_000;

/** Sorts the fields of a hash, because their order is undefined. */
function sortedByField(flat) {
  const pairs = flat.flatMap((field, i) => (i % 2 === 0 ? [[field, flat[i + 1]]] : []));
  return pairs.sort(([a], [b]) => (a < b ? -1 : 1)).flat();
}

const READERS = {
  string: (db, key) => db.command('GET', key),
  list: (db, key) => db.command('LRANGE', key, 0, -1),
  set: async (db, key) => (await db.command('SMEMBERS', key)).sort(),
  zset: (db, key) => db.command('ZRANGE', key, 0, -1, 'WITHSCORES'),
  hash: async (db, key) => sortedByField(await db.command('HGETALL', key))
};

async function describe(db, key) {
  const type = await db.command('TYPE', key);
  const ttl = await db.command('PTTL', key);
  const value = await READERS[type](db, key);
  return { type, value, expires: ttl < 0 ? 'never' : Math.ceil(ttl / STEP_MS) * (STEP_MS / 1000) };
}

/** Returns all keys of the server with their types, values and expiries, except the records that expire. */
async function dump(db) {
  const keys = (await db.command('KEYS', '*')).sort();
  const entries = await Promise.all(keys.map(async (key) => [key, await describe(db, key)]));
  return Object.fromEntries(entries.filter(([key, { expires }]) => !isRecordKey(key) || expires === 'never'));
}

module.exports = { dump };
