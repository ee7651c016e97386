'use strict';

const { PIPELINE_SIZE, memberPages } = require('./pages');
const { pipelined } = require('./pipelined');
const { unwrap } = require('../results');

/**
 * Removes the matching members from a sorted set, and returns those that this process has removed. ZREM
 * returns 0 if another process has taken the member since the scan. ZREM is not retried after a lost reply,
 * because the retry would return 0 and the queued call would be lost.
 * @param {import('../types').Client} client
 * @param {string} sortedSet
 * @param {string} pattern
 * @returns {Promise<{ members: string[], error?: unknown }>} after an error, the members removed before it
 */
async function takeMatching(client, sortedSet, pattern) {
  /** @type {string[]} */
  const members = [];
  const withoutRetry = client.withOptions({ retry: 'never' });
  try {
    for await (const page of memberPages(client, sortedSet, pattern)) {
      for await (const { slice, results } of pipelined(withoutRetry, [page], PIPELINE_SIZE, (batch, m) =>
        batch.zrem(sortedSet, m)
      )) {
        members.push(...(await removedMembers(client, sortedSet, slice, results)));
        results.forEach(unwrap);
      }
    }
    return { members };
  } catch (error) {
    return { members, error };
  }
}

/** @param {any} error */
const mayHaveExecuted = (error) => error?.executed === 'maybe';

/**
 * Returns the members of a slice that were removed. All replies are checked, even after an error, because a
 * member that is removed and not returned would be a lost call.
 * @param {import('../types').Client} client
 * @param {string} sortedSet
 * @param {string[]} slice
 * @param {import('../types').Result[]} results
 */
async function removedMembers(client, sortedSet, slice, results) {
  const members = [];
  for (let i = 0; i < slice.length; i++) {
    const [error, count] = results[i];
    if (count === 1) members.push(slice[i]);
    // The reply was lost. If the member is gone, this process is taken to have removed it.
    else if (mayHaveExecuted(error) && (await client.zscore(sortedSet, slice[i])) === null)
      members.push(slice[i]);
  }
  return members;
}

module.exports = { takeMatching };
