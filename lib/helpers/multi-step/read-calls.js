'use strict';

const { PIPELINE_SIZE, memberPages, scorePages } = require('./pages');
const { pipelined } = require('./pipelined');
const { isEmpty, unwrap } = require('../shared/results');
const { CALL_SET, makeCallKey, makePatternForCallScan } = require('../../utils');

/** @typedef {Record<string, string>} Call */
/**
 * @typedef {{ accountSid: any, direction?: string, from?: string, to?: string, callStatus?: string }}
 *   CallQuery
 */

/** Pipelines are small, because all replies that are ready are decoded in one event loop iteration. */
const HASHES_PER_PIPELINE = 50;
/**
 * With one pipeline in flight, the server and the client would wait for each other. With many, their replies
 * could arrive together and block the event loop.
 */
const PIPELINES_IN_FLIGHT = 3;

const FILTERS = /** @type {const} */ (['direction', 'from', 'to', 'callStatus']);

/**
 * @param {Call} call
 * @param {CallQuery} query
 */
const matches = (call, query) => FILTERS.every((name) => !query[name] || query[name] === call[name]);

/** Characters with a special meaning in `MATCH`. */
const GLOB = /[*?[\]\\]/;

/**
 * Yields the keys of an account's calls, oldest first. The client filters out other accounts, which is
 * cheaper than matching on the server. An account SID that contains a glob pattern is matched by the server,
 * as in realtimedb-helpers.
 * @param {import('../types').Client} client
 * @param {any} accountSid
 */
function callPages(client, accountSid) {
  if (GLOB.test(accountSid)) return memberPages(client, CALL_SET, makePatternForCallScan(accountSid));
  const prefix = makeCallKey(accountSid, '');
  return scorePages(client, CALL_SET, (key) => key.startsWith(prefix));
}

/**
 * Applies the query's filters by reading only the fields that they need. A key without those fields is passed
 * on, so that the caller reads the whole hash.
 * @param {import('../types').Client} client
 * @param {CallQuery} query
 * @param {AsyncIterable<string[]>} pages
 * @returns {AsyncIterable<string[]>}
 */
async function* candidates(client, query, pages) {
  const names = FILTERS.filter((name) => query[name]);
  if (names.length === 0) return yield* pages;
  const queue = (/** @type {import('../types').Batch} */ batch, /** @type {string} */ key) =>
    batch.hmget(key, 'callSid', ...names);
  for await (const { slice, results } of pipelined(
    client,
    pages,
    PIPELINE_SIZE,
    queue,
    PIPELINES_IN_FLIGHT
  )) {
    yield slice.filter((_, i) => {
      const [error, values] = results[i];
      return error || values[0] === null || names.every((name, n) => values[n + 1] === query[name]);
    });
  }
}

/**
 * Reads the calls of one account that match the query.
 * @param {import('../types').Client} client
 * @param {CallQuery} query
 * @returns {Promise<{ calls: Call[], expired: string[], error?: unknown }>} the calls, and the keys of expired
 *   calls; after an error, those read before it
 */
async function readCalls(client, query) {
  /** @type {Call[]} */
  const calls = [];
  /** @type {string[]} */
  const expired = [];

  try {
    const keys = candidates(client, query, callPages(client, query.accountSid));
    const read = pipelined(
      client,
      keys,
      HASHES_PER_PIPELINE,
      (batch, key) => batch.hgetall(key),
      PIPELINES_IN_FLIGHT
    );
    for await (const { slice, results } of read) expired.push(...collect(calls, query, slice, results));
    return { calls, expired };
  } catch (error) {
    return { calls, expired, error };
  }
}

/**
 * @param {Call[]} calls
 * @param {CallQuery} query
 * @param {string[]} keys
 * @param {import('../types').Result[]} results
 * @returns {string[]} the keys of expired calls
 */
function collect(calls, query, keys, results) {
  const dead = [];
  for (let i = 0; i < keys.length; i++) {
    const call = unwrap(results[i]);
    if (isEmpty(call)) dead.push(keys[i]);
    else if (matches(call, query)) calls.push(call);
  }
  return dead;
}

module.exports = { readCalls };
