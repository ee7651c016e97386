'use strict';

// Removes the entries of expired calls from the sorted set of calls. The fast method finds the keys inside a
// script. Some servers, such as Dragonfly, let a script access only the keys in KEYS; the second method works
// there, and on a server without scripts.

const { CALL_SET } = require('../../utils');
const { scriptOrPlain } = require('../scripts/script-refusal');
const { runAhead } = require('./run-ahead');

/** @typedef {import('../types').Client} Client */
/** @typedef {import('../scripts/script-policy').ScriptPolicy} ScriptPolicy */
/** @typedef {[first: number, last: number]} Ranks */
/** @typedef {{ purged: number, error?: unknown }} Progress */

/** With this many entries, a script blocks the server for about a millisecond at most. */
const ENTRIES_PER_SCRIPT = 250;
/** Enough scripts are in flight to keep the server busy (`npm run bench -- --only purgeCalls`). */
const SCRIPTS_IN_FLIGHT = 40;

// Removes the entries from rank ARGV[2] to ARGV[3] whose keys do not exist. Returns their number, and 1 if it
// stopped because EXISTS failed.
//
// The set is ordered by time, so in most groups of 50 either all calls or none have expired, and one EXISTS
// decides the group. Entries are removed from the end, so that the ranks of the others do not change. Members
// lack the client's keyPrefix, which the script takes from KEYS[1].
const PURGE_BY_RANK = `
local calls, first, last = KEYS[1], tonumber(ARGV[2]), tonumber(ARGV[3])
local prefix = string.sub(calls, 1, #calls - #ARGV[1])
local keys = redis.call('ZRANGE', calls, first, last)
if prefix ~= '' then
  for i = 1, #keys do keys[i] = prefix .. keys[i] end
end
local purged, failed = 0, 0
local function purge(from, to)
  if failed == 1 then return end
  local alive = redis.pcall('EXISTS', unpack(keys, from, to))
  if type(alive) ~= 'number' then
    failed = 1
  elseif alive == 0 then
    purged = purged + redis.call('ZREMRANGEBYRANK', calls, first + from - 1, first + to - 1)
  elseif from < to and alive ~= to - from + 1 then
    for at = to, from, -1 do purge(at, at) end
  end
end
for to = #keys, 1, -50 do purge(math.max(1, to - 49), to) end
return {purged, failed}`;

// Removes each member ARGV[i] whose key KEYS[i + 1] does not exist. The script checks the key again, so that
// a call that was stored in the meantime keeps its entry.
const PURGE_DECLARED_KEYS = `
local purged = 0
for i = 1, #ARGV do
  if redis.call('EXISTS', KEYS[i + 1]) == 0 then purged = purged + redis.call('ZREM', KEYS[1], ARGV[i]) end
end
return purged`;

/**
 * A call whose key cannot be checked keeps its entry.
 * @param {Client} client
 * @param {ScriptPolicy} scripts
 * @returns {Promise<Progress>} the number of removed entries, and the first error if there was one
 */
async function purgeDeadCalls(client, scripts) {
  /** @type {Progress} */
  const progress = { purged: 0 };
  try {
    const isComplete = await purgeByRank(client, scripts, progress);
    if (!isComplete) await purgeWithDeclaredKeys(client, scripts, progress);
  } catch (error) {
    progress.error ??= error;
  }
  return progress;
}

/**
 * @param {Client} client
 * @param {ScriptPolicy} scripts
 * @param {Progress} progress
 * @returns {Promise<boolean>} false if this purge must use the second method
 */
async function purgeByRank(client, scripts, progress) {
  if (scripts.isRefused(PURGE_BY_RANK)) return false;

  // The error may pass, so the next purge tries this script again.
  let hasFallenBack = false;
  const purgePage = async (/** @type {Ranks} */ ranks) => {
    if (hasFallenBack) return 0;
    try {
      const reply = await client.eval(PURGE_BY_RANK, 1, CALL_SET, CALL_SET, ...ranks);
      const [purged, failed] = /** @type {unknown[]} */ (reply).map(Number);
      if (failed === 1) hasFallenBack = true;
      return purged;
    } catch (/** @type {any} */ error) {
      if (error.name !== 'ReplyError') throw error;
      hasFallenBack = true;
      return 0;
    }
  };

  const pages = pagesFromTheEnd(Number(await client.zcard(CALL_SET)));
  for await (const purged of runAhead(pages, SCRIPTS_IN_FLIGHT, purgePage)) progress.purged += purged;
  return !hasFallenBack;
}

/**
 * @param {Client} client
 * @param {ScriptPolicy} scripts
 * @param {Progress} progress
 */
async function purgeWithDeclaredKeys(client, scripts, progress) {
  for (const ranks of pagesFromTheEnd(Number(await client.zcard(CALL_SET)))) {
    const keys = await client.zrange(CALL_SET, ...ranks);
    const pipeline = client.pipeline();
    for (const key of keys) pipeline.exists(key);
    const results = (await pipeline.exec()) ?? [];

    /** @type {string[]} */
    const expired = [];
    for (const [i, [error, count]] of results.entries()) {
      if (error) progress.error ??= error;
      else if (Number(count) === 0) expired.push(keys[i]);
    }

    if (expired.length === 0) continue;
    const purged = await scriptOrPlain(client, scripts, {
      script: PURGE_DECLARED_KEYS,
      keys: [CALL_SET, ...expired],
      args: expired,
      plain: () => client.zrem(CALL_SET, expired)
    });
    progress.purged += Number(purged);
  }
}

/**
 * Pages start at the end of the set, so that removals do not change the ranks of the remaining pages. Unlike
 * the pages of ZSCAN, they can be requested in parallel.
 * @param {number} size the number of entries in the set
 * @returns {Generator<Ranks>}
 */
function* pagesFromTheEnd(size) {
  for (let end = size; end > 0; end -= ENTRIES_PER_SCRIPT)
    yield [Math.max(0, end - ENTRIES_PER_SCRIPT), end - 1];
}

module.exports = { purgeDeadCalls };
