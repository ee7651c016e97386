'use strict';

// Limits the keys that ambiguous `unwatch()` calls leave watched.
//
//   watch('a'), watch('b'), unwatch()    Both keys stay watched (`ambiguous-unwatches.js`).
//   watch('c'), unwatch()                They make this call ambiguous too, so `c` stays as well.
//
// Without a transaction, the keys would pile up for ever. So each such call marks the latest watch as probably ended.
// When more than 16 marked keys are three timeouts old, only 16 of the old watches are kept.
//
// Only old keys are forgotten. A caller may still need a recent one, and invalidating it would abort a transaction that
// has no WATCH at all.

/** @import { WatchedKey } from './watched-key' */

/** The keys of this many old WATCH commands are kept, for callers that are much slower than they should be. */
const KEPT_WATCHES = 16;

/**
 * Guesses that an UNWATCH has ended the latest watch, so that quick callers do not displace a slow one.
 * @param {Iterable<WatchedKey>} keys all watched keys
 */
function markUnwatched(keys) {
  const open = [...keys].filter(({ maybeUnwatched }) => !maybeUnwatched);
  const latest = open.reduce((a, b) => (a.lastWatchTime > b.lastWatchTime ? a : b), open[0]);
  for (const entry of open) entry.maybeUnwatched = entry.keyGroup === latest.keyGroup;
}

/**
 * @param {Iterable<WatchedKey>} keys all watched keys
 * @param {number} oldest a watch before this time is old
 * @returns {WatchedKey[]} the old keys, except those that a caller is most likely to need
 */
function findExcessKeys(keys, oldest) {
  const old = [...keys].filter((entry) => !entry.invalidated && entry.lastWatchTime < oldest);
  if (old.filter(({ maybeUnwatched }) => maybeUnwatched).length <= KEPT_WATCHES) return [];

  old.sort(
    (a, b) => Number(a.maybeUnwatched) - Number(b.maybeUnwatched) || b.lastWatchTime - a.lastWatchTime
  );
  const kept = [...new Set(old.map(({ keyGroup }) => keyGroup))].slice(0, KEPT_WATCHES);
  return old.filter(({ keyGroup }) => !kept.includes(keyGroup));
}

module.exports = { findExcessKeys, markUnwatched };
