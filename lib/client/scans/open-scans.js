'use strict';

// Remembers the cursors that a client has returned. They are *stale* once the server process has changed, and
// `cursors.js` then restarts their scans.
//
//   call        result
//   scan(0)     The reply has the cursor 17, which is remembered.
//               A failover makes 17 stale.
//   scan(17)    SCAN 0 is sent instead. If the new server also returns 17, the next page is added to the reply, because a
//               number must not be both stale and valid.
//
// The promise: a scan that reads all its pages on one client misses no element, although it may get some twice. That
// also holds if its caller returns to an earlier page, unless that cursor is doubtful (see below).
// At most 10,000 cursors are remembered.
//
// A cursor does not say which scan it belongs to, so three things are guessed:
//
// - A caller may return to any page of an unfinished scan, or of the last finished scan of a *target* (a command and its
//   key). It does not return to older scans. Finished scans are remembered for the latest 100 targets.
// - When all scans of a target have ended, nobody will use those of its stale cursors that are still unused.
// - If clients share cursors, and stale ones keep coming back, another client has got those numbers from the new server.
//
// The run ID is unknown if INFO is denied, or if the connection changes before its reply. The process may then be the same,
// and return the same numbers again, so that the next scan would become one page. The earlier cursors of a finished scan are
// therefore only *doubtful* in that case: they are stale until the server returns them again, or until one of them has
// restarted a scan.
//
// This file owns all state about cursors, and sends nothing. `cursors.js` owns the identity of the server process.

/** The number of remembered cursors is limited, because some scans are never finished. */
const MAX_ENTRIES = 10_000;
/** Only recently finished scans may repeat their last page, and each stale cursor makes `#finish` slower. */
const MAX_LAST_PAGES = 100;

/**
 * Another client can get the number of a stale cursor from the new server process, and pass it to this one. That scan
 * would restart for ever. This is assumed when stale cursors have come back this many times after their first use.
 */
const MAX_REPEATS = 12;

/**
 * @typedef {object} Position
 * @property {string} target the command and its key
 * @property {number} waiting the scans that have received this cursor, and have not continued on this client
 * @property {number} own those of them that have read all their pages on this client
 */

/** @type {(target: string, cursor: string) => string} */
const idOf = (target, cursor) => `${target} ${cursor}`;

/** The cursors that the callers of one client may still use. */
class OpenScans {
  /**
   * The next cursors of the unfinished scans.
   * @type {Map<string, Position>}
   */
  #open = new Map();
  /**
   * For each cursor of the current server process, the cursors whose pages have returned it.
   * @type {Map<string, Set<string>>}
   */
  #previous = new Map();
  /**
   * For each target, the cursor of the page that has last ended a scan. A caller that fails to process its last pages
   * reads them again.
   * @type {Map<string, string>}
   */
  #lastPages = new Map();
  /** @type {Map<string, Position & {isUsed: boolean, isDoubtful?: boolean}>} */
  #stale = new Map();
  /** A caller has passed a cursor that this client has not returned. */
  #sharesCursors = false;
  #repeats = 0;

  /** Whether a change of the server process would make any cursor stale. */
  get hasAny() {
    return this.#open.size > 0 || this.#lastPages.size > 0;
  }

  /**
   * @param {string} target
   * @param {string} cursor
   */
  isStale(target, cursor) {
    return this.#stale.has(idOf(target, cursor));
  }

  /**
   * @param {string} target
   * @param {string} cursor a cursor of the current server process
   * @returns {boolean} whether it must not be returned, because an older scan may hold it
   */
  isReserved(target, cursor) {
    const position = this.#stale.get(idOf(target, cursor));
    return position !== undefined && !position.isDoubtful;
  }

  /**
   * Records a page that the caller receives.
   * @param {string} target
   * @param {string} from the caller's cursor
   * @param {string} to the cursor of the reply
   */
  advance(target, from, to) {
    const [last, next] = [idOf(target, from), idOf(target, to)];
    const isFirstPage = from === '0' || this.#restart(last);
    const isOwn = isFirstPage || this.#leave(last);
    this.#sharesCursors ||= !isOwn && !this.#previous.has(last);
    if (to === '0' && !isFirstPage) remember(this.#lastPages, target, last, MAX_LAST_PAGES);
    if (to === '0') return from === '0' ? undefined : this.#finish(target);

    // Only a doubtful cursor can still be stale here.
    this.#stale.delete(next);
    const { waiting = 0, own = 0 } = this.#open.get(next) ?? {};
    remember(this.#open, next, { target, waiting: waiting + 1, own: own + Number(isOwn) });

    const previous = this.#previous.get(next) ?? new Set();
    if (this.#previous.has(last)) previous.add(last);
    remember(this.#previous, next, previous);
  }

  /**
   * Makes the cursors of all unfinished scans stale, and those of the last finished scan of each target.
   * @param {{isCertain: boolean}} change `isCertain` is false if the server process may still be the same
   */
  markStale({ isCertain }) {
    // Finished scans come first, so that the limit removes their cursors before those of unfinished scans.
    for (const [target, last] of this.#lastPages)
      for (const id of this.#cursorsUpTo(last))
        remember(this.#stale, id, { target, waiting: 0, own: 0, isUsed: false, isDoubtful: !isCertain });

    // The loop also visits the entries that it adds.
    for (const [id, { target }] of this.#open)
      for (const earlier of this.#previous.get(id) ?? [])
        if (!this.#open.has(earlier)) this.#open.set(earlier, { target, waiting: 0, own: 0 });

    // The last page of a finished scan is never doubtful.
    for (const [target, id] of this.#lastPages)
      if (!this.#open.has(id)) this.#open.set(id, { target, waiting: 0, own: 0 });

    // The most recently returned cursors are added last, so that the limit removes others.
    for (const id of [...this.#open.keys(), ...this.#previous.keys()]) {
      const position = this.#open.get(id);
      if (position) remember(this.#stale, id, { ...position, isUsed: false });
    }
    this.#open.clear();
    this.#previous.clear();
    this.#lastPages.clear();
    this.#repeats = 0;
  }

  /**
   * @param {string} last
   * @returns {string[]} the cursors that have led to this one, oldest first, and then this one
   */
  #cursorsUpTo(last) {
    const ids = new Set([last]);
    // The loop also visits the entries that it adds.
    for (const id of ids) for (const earlier of this.#previous.get(id) ?? []) ids.add(earlier);
    return [...ids].reverse();
  }

  /**
   * @param {string} id
   * @returns {boolean} whether the scan has read all its pages on this client
   */
  #leave(id) {
    const position = this.#open.get(id);
    if (position?.waiting === 1) this.#open.delete(id);
    return position !== undefined && takeScan(position);
  }

  /**
   * @param {string} id
   * @returns {boolean} whether the cursor was stale
   */
  #restart(id) {
    const position = this.#stale.get(id);
    if (position === undefined) return false;

    // The cursor may be valid and come from another client. So all doubtful cursors together restart only one scan.
    if (position.isDoubtful)
      for (const [other, { target, isDoubtful }] of this.#stale)
        if (isDoubtful && target === position.target) this.#stale.delete(other);

    const isRepeat = !takeScan(position) && position.isUsed;
    position.isUsed = true;
    if (isRepeat && this.#sharesCursors && ++this.#repeats % MAX_REPEATS === 0)
      for (const [other, { target, own }] of this.#stale)
        if (target === position.target && own === 0) this.#stale.delete(other);
    return true;
  }

  /**
   * Forgets the stale cursors when the last scan has ended. One that was used may be used again, so it stays.
   * @param {string} target
   */
  #finish(target) {
    if (this.#stale.size === 0) return;

    for (const positions of [this.#open, this.#stale])
      for (const position of positions.values())
        if (position.target === target && position.waiting > 0) return;
    for (const [id, position] of this.#stale)
      if (position.target === target && !position.isUsed) this.#stale.delete(id);
  }
}

/**
 * Removes one scan from a position.
 * @param {Position} position
 * @returns {boolean} whether it was one of this client's own
 */
function takeScan(position) {
  const isOwn = position.own > 0;
  if (isOwn) position.own--;
  if (position.waiting > 0) position.waiting--;
  return isOwn;
}

/**
 * Adds the newest entry, and removes the oldest if there are too many.
 * @template T
 * @param {Map<string, T>} map
 * @param {string} key
 * @param {T} value
 */
function remember(map, key, value, limit = MAX_ENTRIES) {
  map.delete(key);
  map.set(key, value);
  if (map.size > limit) map.delete(/** @type {string} */ (map.keys().next().value));
}

exports.OpenScans = OpenScans;
