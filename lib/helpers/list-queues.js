'use strict';

const { unwrap } = require('./shared/results');
const { PIPELINE_SIZE, keyPages } = require('./multi-step/pages');
const { pipelined } = require('./multi-step/pipelined');
const { catchAndLog } = require('./shared/catch-and-log');
const { makePatternForConferenceScan, makePatternForQueueScan } = require('../utils');

/** @typedef {string} AccountSid */
/** @typedef {string | null | undefined} Glob a glob pattern, which defaults to `*` */

/** @param {string} key */
const lastSegment = (key) => key.slice(key.lastIndexOf(':') + 1);

/**
 * @param {import('./types').Client} client
 * @param {string} pattern
 * @returns {Promise<string[]>}
 */
async function scanKeys(client, pattern) {
  const keys = [];
  for await (const page of keyPages(client, pattern)) keys.push(...page);
  return keys;
}

/**
 * @param {import('./types').Client} client
 * @param {'llen' | 'zcard'} command
 * @param {string[]} keys
 * @returns {Promise<number[]>} rejects with the first error
 */
async function measureKeys(client, command, keys) {
  const lengths = [];
  for await (const { results } of pipelined(client, [keys], PIPELINE_SIZE, (batch, key) =>
    batch[command](key)
  )) {
    lengths.push(...results.map(unwrap));
  }
  return lengths;
}

/**
 * @param {import('./types').Client} client
 * @param {'llen' | 'zcard'} command
 * @param {string[]} keys
 * @returns {Promise<{ name: string, length: number }[]>}
 */
async function withLengths(client, command, keys) {
  const lengths = await measureKeys(client, command, keys);
  return keys.map((key, i) => ({ name: lastSegment(key), length: lengths[i] }));
}

const scanQueues = catchAndLog(
  async (
    client,
    logger,
    /** @type {string} */ helper,
    /** @type {AccountSid} */ accountSid,
    /** @type {Glob} */ glob
  ) => {
    const keys = await scanKeys(client, makePatternForQueueScan(accountSid, glob));
    logger.debug(`${helper}: ${keys.length} queues of account ${accountSid}`);
    return keys;
  },
  (helper, accountSid) => `${helper}: error scanning the queues of account ${accountSid}`
);

const listQueues = catchAndLog(
  async (client, logger, /** @type {AccountSid} */ accountSid, /** @type {Glob} */ glob) => {
    const keys = await scanQueues(client, logger, 'listQueues', accountSid, glob);
    return keys && withLengths(client, 'llen', keys);
  },
  (accountSid) => `listQueues: error reading the lengths of the queues of account ${accountSid}`
);

/**
 * Resolves to undefined if the scan fails. Unlike `listQueues`, it rejects if the length of a queue cannot be
 * read, as realtimedb-helpers does.
 * @param {import('./types').Client} client
 * @param {import('./types').Logger} logger
 * @param {AccountSid} accountSid
 * @param {Glob} [glob]
 */
async function listSortedSets(client, logger, accountSid, glob) {
  const keys = await scanQueues(client, logger, 'listSortedSets', accountSid, glob);
  return keys && withLengths(client, 'zcard', keys);
}

// Returns whole keys, including those of waiting lists (`conf:<account>:<name>:waitlist`). Callers extract
// the names.
const listConferences = catchAndLog(
  async (client, logger, /** @type {AccountSid} */ accountSid, /** @type {Glob} */ glob) => {
    const keys = await scanKeys(client, makePatternForConferenceScan(accountSid, glob));
    logger.debug(`listConferences: ${keys.length} conferences of account ${accountSid}`);
    return keys;
  },
  (accountSid) => `listConferences: error listing the conferences of account ${accountSid}`
);

module.exports = { listConferences, listQueues, listSortedSets };
