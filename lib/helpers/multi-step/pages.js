'use strict';

const { markHandled } = require('./run-ahead');
const { unwrap } = require('../results');

/** @typedef {import('../types').Client} Client */
/**
 * @template C
 * @typedef {{ found: string[], next?: C }} Page without `next`: the last one
 */

/** Elements per pipeline, for fast commands. */
const PIPELINE_SIZE = 1000;
/**
 * Keys per page of a scan. Each page needs a round trip, so large ones are faster, but no command may occupy
 * the server for 2 ms. `npm run bench -- --only listConferences` checks both.
 */
const SCAN_COUNT = 1500;
/** Members per page of a sorted set. They take longer than keys, because the reply contains their scores. */
const ZSCAN_COUNT = 500;

/**
 * Yields pages without repeated elements: a scan may return one twice, if the table is resized or the scan
 * starts again after a failover. A single page needs no such check. The next page is requested before the
 * caller gets this one.
 *
 * @template C
 * @param {(cursor: C) => Promise<Page<C>>} read
 * @param {C} first
 * @returns {AsyncGenerator<string[]>}
 */
async function* pages(read, first) {
  const seen = new Set();
  let nextPage = read(first);
  for (;;) {
    const { found, next } = await nextPage;
    if (next !== undefined) nextPage = markHandled(read(next));
    const isOnly = next === undefined && seen.size === 0;
    const unseen = isOnly ? found : takeUnseen(found, seen);
    if (unseen.length) yield unseen;
    if (next === undefined) return;
  }
}

/**
 * Returns the elements that are not in `seen`, and adds them to it.
 * @param {string[]} elements
 * @param {Set<string>} seen
 */
function takeUnseen(elements, seen) {
  const unseen = [];
  for (const element of elements) {
    if (seen.has(element)) continue;
    seen.add(element);
    unseen.push(element);
  }
  return unseen;
}

/** @param {(cursor: string) => Promise<[next: string, found: string[]]>} read */
function scanPages(read) {
  return pages(async (/** @type {string} */ cursor) => {
    const [next, found] = await read(cursor);
    return { found, next: next === '0' ? undefined : next };
  }, '0');
}

/**
 * @param {Client} client
 * @param {string} pattern
 */
const keyPages = (client, pattern) =>
  scanPages((cursor) => client.scan(cursor, 'MATCH', pattern, 'COUNT', SCAN_COUNT));

/**
 * @param {Client} client
 * @param {string} sortedSet
 * @param {string} pattern
 */
const memberPages = (client, sortedSet, pattern) =>
  scanPages(async (cursor) => {
    const [next, found] = await client.zscan(sortedSet, cursor, 'MATCH', pattern, 'COUNT', ZSCAN_COUNT);
    // Alternating members and scores.
    return [next, found.filter((_, i) => i % 2 === 0)];
  });

/** @typedef {{ from: string, size: number }} Cursor the lowest score of a page, and its maximum size */

/**
 * Yields the members of a sorted set in the order of their scores, each once. Each page begins at the last
 * score of the previous one, not at a rank, so no member is missed if others are removed meanwhile or if its
 * score grows. Unlike a cursor of ZSCAN, a score is also valid on another server, and this is faster.
 *
 * @param {Client} client
 * @param {string} sortedSet
 * @param {(member: string) => boolean} wanted
 */
function scorePages(client, sortedSet, wanted) {
  const read = async (/** @type {Cursor} */ { from, size }) => {
    // A transaction, so that both replies belong to the same state of the set. The second one returns only
    // the score of the last member, because it takes the server much longer to return all scores.
    const transaction = client
      .multi()
      .zrangebyscore(sortedSet, from, '+inf', 'LIMIT', 0, size)
      .zrangebyscore(sortedSet, from, '+inf', 'WITHSCORES', 'LIMIT', size - 1, 1);
    const [members, end] = ((await transaction.exec()) ?? []).map(unwrap);
    const found = members.filter(wanted);
    if (end.length === 0) return { found };
    // In RESP3 these are pairs, with numbers as scores.
    const last = String(end.flat()[1]);
    // If all members of a page have the same score, the next page must be larger, or it would be the same
    // one.
    return { found, next: { from: last, size: last === from ? 2 * size : PIPELINE_SIZE } };
  };
  return pages(read, { from: '-inf', size: PIPELINE_SIZE });
}

module.exports = { PIPELINE_SIZE, keyPages, memberPages, scorePages };
