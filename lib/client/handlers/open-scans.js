'use strict';

/** The number of remembered scans and cursors is limited, because some scans are never finished. */
const MAX_ENTRIES = 10_000;

/**
 * A caller may repeat a page, so a stale cursor restarts a scan more than once. It must not do so for ever, because
 * another client can get the same number from the new server process, and pass it to this one.
 */
const MAX_REPEATS = 100;
/** That is far more likely for a scan that has come from another client before. */
const MAX_FOREIGN_RESTARTS = 2;

/**
 * @typedef {object} Scan
 * @property {string} target the command and its key
 * @property {string} signature the command and all its arguments except the cursor
 */

/** @type {(scan: Scan, cursor: string) => string} */
const idOf = ({ target }, cursor) => `${target} ${cursor}`;

/**
 * Remembers the cursors with which callers may continue their unfinished scans: that of the next page, and that of the
 * last page, which a caller may repeat. They are *stale* once the server process has changed.
 */
class OpenScans {
  /**
   * The scans that began on this client, indexed by their next cursor. Several may have reached the same one.
   * @type {Map<string, {count: number, last: Set<string>}>}
   */
  #own = new Map();
  /**
   * The scans that came with an unknown cursor. They may also end on another client, so only the latest position is
   * kept for each signature.
   * @type {Map<string, {next: string, last: string}>}
   */
  #foreign = new Map();
  /**
   * How many more scans each stale cursor restarts.
   * @type {Map<string, number>}
   */
  #stale = new Map();

  /** Whether a change of the server process would make any cursor stale. */
  get hasAny() {
    return this.#own.size + this.#foreign.size > 0;
  }

  /**
   * @param {Scan} scan
   * @param {string} cursor
   */
  isStale(scan, cursor) {
    return this.#stale.has(idOf(scan, cursor));
  }

  /**
   * Records a page that the caller receives.
   * @param {Scan} scan
   * @param {string} from the caller's cursor
   * @param {string} to the cursor of the reply
   */
  advance(scan, from, to) {
    const [last, next] = [idOf(scan, from), idOf(scan, to)];
    const isFirstPage = from === '0' || this.#takeStale(last);
    const continuesForeign = this.#foreign.get(scan.signature)?.next === last;
    const isOwn = isFirstPage || (!continuesForeign && this.#takeOwn(last));

    if (!isOwn) this.#foreign.delete(scan.signature);
    if (to === '0') return;
    if (!isOwn) return remember(this.#foreign, scan.signature, { next, last });

    const position = this.#own.get(next) ?? { count: 0, last: new Set() };
    position.count++;
    if (!isFirstPage) position.last.add(last);
    remember(this.#own, next, position);
  }

  /** Makes the cursors of all unfinished scans stale. */
  markStale() {
    const add = (/** @type {string[]} */ ids, /** @type {number} */ restarts) => {
      for (const id of ids) remember(this.#stale, id, (this.#stale.get(id) ?? 0) + restarts);
    };
    for (const { next, last } of this.#foreign.values()) add([last, next], MAX_FOREIGN_RESTARTS);
    for (const [next, { count, last }] of this.#own) add([...last, next], count + MAX_REPEATS);

    this.#foreign.clear();
    this.#own.clear();
  }

  /** @param {string} id */
  #takeOwn(id) {
    const position = this.#own.get(id);
    if (position !== undefined && --position.count === 0) this.#own.delete(id);
    return position !== undefined;
  }

  /** @param {string} id */
  #takeStale(id) {
    const restarts = this.#stale.get(id) ?? 0;
    if (restarts > 1) this.#stale.set(id, restarts - 1);
    else this.#stale.delete(id);
    return restarts > 0;
  }
}

/**
 * Adds the newest entry, and removes the oldest if there are too many.
 * @template T
 * @param {Map<string, T>} map
 * @param {string} key
 * @param {T} value
 */
function remember(map, key, value) {
  map.delete(key);
  map.set(key, value);
  if (map.size > MAX_ENTRIES) map.delete(/** @type {string} */ (map.keys().next().value));
}

exports.OpenScans = OpenScans;
