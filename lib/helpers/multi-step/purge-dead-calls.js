'use strict';

const { runAhead } = require('./run-ahead');
const { CALL_SET } = require('../../utils');

/** Entries per script, so that it occupies the server for less than a millisecond or so. */
const ENTRIES_PER_SCRIPT = 250;
/**
 * Scripts in flight, so that the server does not wait for the next one (`npm run bench -- --only
 * purgeCalls`).
 */
const SCRIPTS_IN_FLIGHT = 40;

// Removes entries from rank ARGV[2] to ARGV[3] whose keys do not exist. The set is ordered by time, so most
// groups of 50 are completely alive or dead: one EXISTS is enough for these. Dead ones are removed by rank
// from the end, so that the ranks of the others do not change. One script instead of ZRANGE, EXISTS and ZREM
// saves round trips, and a call that is updated in between keeps its entry. Members are keys without the
// client's keyPrefix, which comes before the set's name in KEYS[1].
const PURGE = `
local calls, first, last = KEYS[1], tonumber(ARGV[2]), tonumber(ARGV[3])
local prefix = string.sub(calls, 1, #calls - #ARGV[1])
local keys = redis.call('ZRANGE', calls, first, last)
if prefix ~= '' then
  for i = 1, #keys do keys[i] = prefix .. keys[i] end
end
local purged = 0
local function purge(from, to)
  local alive = redis.pcall('EXISTS', unpack(keys, from, to))
  if alive == 0 then
    purged = purged + redis.call('ZREMRANGEBYRANK', calls, first + from - 1, first + to - 1)
  elseif from < to and alive ~= to - from + 1 then
    for at = to, from, -1 do purge(at, at) end
  end
end
for to = #keys, 1, -50 do purge(math.max(1, to - 49), to) end
return purged`;

/**
 * Removes entries of calls that no longer exist from the set of calls. If EXISTS fails, a call counts as
 * alive.
 *
 * @param {import('../types').Client} client
 * @returns {Promise<{ purged: number, error?: unknown }>} after an error, the number of entries removed
 *   before it
 */
async function purgeDeadCalls(client) {
  let purged = 0;
  const purge = (/** @type {[first: number, last: number]} */ ranks) =>
    /** @type {Promise<number>} */ (client.eval(PURGE, 1, CALL_SET, CALL_SET, ...ranks));
  try {
    const pages = pagesFromTheEnd(await client.zcard(CALL_SET));
    for await (const removed of runAhead(pages, SCRIPTS_IN_FLIGHT, purge)) purged += removed;
    return { purged };
  } catch (error) {
    return { purged, error };
  }
}

/**
 * From the end, so that removals do not change the ranks of the remaining pages. Unlike those of ZSCAN, pages
 * by rank can be requested in parallel, and are faster.
 *
 * @param {number} size of the set
 * @returns {Generator<[first: number, last: number]>}
 */
function* pagesFromTheEnd(size) {
  for (let end = size; end > 0; end -= ENTRIES_PER_SCRIPT)
    yield [Math.max(0, end - ENTRIES_PER_SCRIPT), end - 1];
}

module.exports = { purgeDeadCalls };
