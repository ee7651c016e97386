'use strict';

// A purge or `deleteCall` by realtimedb-helpers before 0.8.26 leaves the entry in the account's set. That set would
// then grow forever, because each new call and each purge renews its expiry. So the apps that add entries prune a set
// once about half of its calls have expired.

const { cleanUp } = require('../multi-step/clean-up');
const { PIPELINE_SIZE } = require('../multi-step/pages');
const { pipelined } = require('../multi-step/pipelined');
const { runAhead } = require('../multi-step/run-ahead');
const { makeAccountCallSetKey } = require('../shared/key-names');
const { unwrap } = require('../shared/results');
const { checkEntries, removeAll } = require('./entries');
const { entriesByScore } = require('./score-pages');

/** @import { Client, Context } from '../types' */

/** This is a prime, so that accounts whose calls take turns are all checked. */
const CALLS_PER_CHECK = 101;
/** If a fifth of the calls have expired, at random, one such sample in 7,000 suggests that half of them have. */
const SAMPLES = 32;
/** Each set needs three round trips, and most sets are small. */
const SETS_IN_FLIGHT = 20;

/**
 * @param {Client} client
 * @param {string} set
 */
async function prune(client, set) {
  for await (const entries of entriesByScore(client, set))
    await removeAll(client, (await checkEntries(client, entries)).expired);
}

/**
 * @param {Client} client
 * @param {string} set
 * @param {number} size of the set
 * @param {number} samples the number of entries to check, which are evenly spaced. A single one is in the middle
 * @returns {Promise<boolean>} whether at least half of those calls have expired
 */
async function isHalfExpired(client, set, size, samples) {
  const ranks = Array.from({ length: samples }, (_, at) => Math.floor(((at + 0.5) * size) / samples));
  const keys = (await Promise.all(ranks.map((rank) => client.zrange(set, rank, rank)))).flat();
  // EXISTS counts a key as often as it is named, so a set may be smaller than the sample.
  return keys.length > 0 && 2 * Number(await client.exists(keys)) <= keys.length;
}

/**
 * The set is ordered by time, so the call in its middle is normally live until about half of them have expired. But a
 * short call expires before older ones, and pruning checks every entry. So a larger sample has to agree.
 * @param {Client} client
 * @param {string} set
 */
async function pruneIfHalfExpired(client, set) {
  const size = Number(await client.zcard(set));
  if ((await isHalfExpired(client, set, size, 1)) && (await isHalfExpired(client, set, size, SAMPLES)))
    await prune(client, set);
}

/**
 * Checks the account's set after some of the new calls. The caller does not wait for the check.
 * @param {Context} context
 * @param {string} accountSid
 */
function countNewCall({ client, logger, state }, accountSid) {
  if (++state.newCalls !== CALLS_PER_CHECK) return;
  cleanUp(client, logger, 'updateCallStatus', async (optional) => {
    try {
      await pruneIfHalfExpired(optional, makeAccountCallSetKey(accountSid));
    } catch (/** @type {any} */ error) {
      // The client logs an outage itself, and there may have been nothing to remove.
      if (error?.name === 'ReplyError') throw error;
    } finally {
      // Counting starts again only now, so that the checks do not overlap.
      state.newCalls = 0;
    }
  });
}

/**
 * @param {Client} client
 * @param {Map<string, number>} liveCalls how many a purge has found for each account's set
 */
async function pruneAfterPurge(client, liveCalls) {
  const sizes = pipelined(client, [[...liveCalls]], PIPELINE_SIZE, (batch, [set]) => batch.zcard(set));
  for await (const { slice, results } of sizes) {
    const oversized = slice.filter(([, live], at) => Number(unwrap(results[at])) > 2 * live);
    for await (const _ of runAhead(oversized, SETS_IN_FLIGHT, ([set]) => prune(client, set)));
  }
}

module.exports = { countNewCall, pruneAfterPurge };
