'use strict';

const assert = require('node:assert/strict');
const { askOnce } = require('../scripts/servers/resp-client');
const { ascii, callFields, nonAscii, range } = require('./data');

/**
 * Stores the data that a command reads. Each key has a different value, so that swapped replies are detected.
 * @param {import('./types').Client} client
 * @param {import('./types').Target} target
 * @param {{command: string, bytes?: number, isAscii?: boolean, count?: number}} what
 * @returns {Promise<import('./types').Operation>}
 */
async function commandOperation(client, target, { command, bytes = 0, isAscii = true, count = 16 }) {
  const keys = range(count).map((i) => `bench:${command}${isAscii ? bytes : '-utf8'}:${i}`);
  if (command === 'hgetall') {
    const hashes = range(count).map(callFields);
    for (const i of range(count)) await askOnce(target, 'HSET', keys[i], ...Object.entries(hashes[i]).flat());
    return {
      run: (loop) => client.hgetall(keys[loop % count]),
      check: (loop, reply) => assert.deepEqual({ ...client.hashOf(reply) }, hashes[loop % count])
    };
  }
  const values = range(count).map((i) => (isAscii ? ascii : nonAscii)(bytes, i));
  const get = (/** @type {number} */ loop) => client.get(keys[loop % count]);
  const set = (/** @type {number} */ loop) => client.set(keys[loop % count], values[loop % count]);
  /** @param {number} loop @param {unknown} reply */
  const check = (loop, reply) => {
    if (reply !== values[loop % count]) throw new Error(`wrong reply: ${String(reply).slice(0, 40)}`);
  };
  if (command === 'set') {
    return {
      // Clears the keys, so that `verify` proves that this client wrote them.
      prepare: () => Promise.all(keys.map((key) => client.set(key, ''))),
      run: set,
      check: (_, reply) => assert.equal(reply, 'OK'),
      verify: (loops) => Promise.all(range(Math.min(loops, count)).map(async (i) => check(i, await get(i))))
    };
  }
  for (const i of range(count)) await set(i);
  if (command === 'get') return { run: get, check };
  return { run: () => Promise.all(range(100).map(get)), check: (_, replies) => check(99, replies[99]) };
}

module.exports = { commandOperation };
