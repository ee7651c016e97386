'use strict';

const { runAhead } = require('./run-ahead');

/** @typedef {import('../types').Result} Result */
/** @typedef {import('../types').Batch} Batch */
/**
 * Lists of elements, such as the pages of a scan.
 * @template T
 * @typedef {Iterable<T[]> | AsyncIterable<T[]>} Lists
 */

/**
 * @template T
 * @param {Lists<T>} lists
 * @param {number} size
 * @returns {AsyncGenerator<T[]>}
 */
async function* slices(lists, size) {
  for await (const list of lists) {
    for (let start = 0; start < list.length; start += size) yield list.slice(start, start + size);
  }
}

/**
 * Sends the same command for every element, in pipelines of `size`, so that a long list does not block the
 * event loop.
 * @template T
 * @param {import('../types').Client} client
 * @param {Lists<T>} lists
 * @param {number} size
 * @param {(batch: Batch, element: T) => unknown} queue
 * @param {number} [inFlight] the number of concurrent pipelines; use 1 if no reply may be lost when the
 *   caller stops early
 * @returns {AsyncGenerator<{ slice: T[], results: Result[] }>}
 */
function pipelined(client, lists, size, queue, inFlight = 1) {
  return runAhead(slices(lists, size), inFlight, async (slice) => {
    const batch = client.pipeline();
    for (const element of slice) queue(batch, element);
    return { slice, results: (await batch.exec()) ?? [] };
  });
}

module.exports = { pipelined, slices };
