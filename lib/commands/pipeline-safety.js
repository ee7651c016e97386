'use strict';

// Commands that are safe to repeat alone, but not together. If the connection is lost after all of them, the
// first one runs again on data that later ones have changed. LRANGE, then DEL: the list would be empty.
// EXPIRE on a missing key, then HSET: now the key would expire.

const table = require('./command-table');
const { LOOKS_BY } = require('./unsafe-arguments');
const { IDEMPOTENT, deliveryFlags } = require('./delivery');
const { keyPositions } = require('./key-positions');
const { keyOfSubcommand, readerOf } = require('./read-only');

/** Writes that are safe to repeat, but whose effect or reply depends on the data that they find. */
const LOOKING = new Set(
  `bitfield expire expireat georadius georadiusbymember getex hexpire hexpireat hgetex hpexpire hpexpireat lset pexpire pexpireat pfmerge
  setrange sinterstore sort sunionstore xsetid`.split(/\s+/)
);

/** The server calls them neither reads nor writes, but they change data. Others of this kind do not. */
const CHANGING = /^(?:eval|evalsha|fcall|xgroup)$/;

// What a command does with its keys. Their data and their expiry count separately: GET, then EXPIRE is safe.
const READS_DATA = 1;
const READS_EXPIRY = 2;
const READS = READS_DATA | READS_EXPIRY;
const CHANGES_EXPIRY = READS_EXPIRY << 2;
const CHANGES = READS << 2;
/** Depends on the arguments. */
const DEPENDS = 16;

/**
 * @typedef {object} Sent
 * @property {string} name lower case
 * @property {import('../connection/encode').Argument[]} args with the name first
 * @property {{flags: number}} [script]
 */

/** @type {Map<string, number>} by name */
const known = new Map();

/** @param {string} name */
function classify(name) {
  const kind = table[name]?.[0];
  const isWrite =
    kind === '-' ? CHANGING.test(name) : kind !== 'r' && kind !== 'p' && !name.startsWith('wait');
  let does = isWrite ? CHANGES : 0;
  if (/^p?(?:ttl|expiretime)$/.test(name)) does = READS_EXPIRY;
  else if (kind === 'r' || LOOKING.has(name)) does |= READS_DATA;
  if (/^p?expire$/.test(name) || Object.hasOwn(LOOKS_BY, name) || readerOf(name)) does |= DEPENDS;
  known.set(name, does);
  return does;
}

/** @param {Sent} sent */
function doing({ name, args, script }) {
  if (script) return script.flags & IDEMPOTENT ? READS_DATA : CHANGES;
  const does = known.get(name) ?? classify(name);
  if (!(does & DEPENDS)) return does;
  // Information about the server, not about a key, does not depend on writes.
  if (readerOf(name)?.(args))
    return name === 'xread' || keyOfSubcommand(name, args).length > 0 ? READS_DATA : 0;
  if (LOOKS_BY[name]?.(args)) return READS_DATA | CHANGES;
  // A time in the past deletes.
  return name.endsWith('expire') && Number(args[2]) > 0 ? READS_DATA | CHANGES_EXPIRY : does;
}

/** @param {Sent} sent @returns {string[]} none: any key */
function keysOf({ name, args }) {
  const keys = keyPositions(name, args).map((at) => String(args[at]));
  // SORT BY weight_* reads all keys that match.
  if (name.startsWith('sort') && keys.some((key) => key.includes('*'))) return [];
  return keys.length > 0 ? keys : keyOfSubcommand(name, args);
}

/** What some of the commands do, by key. */
class Effects {
  /** @type {Map<string, number> | undefined} */
  byKey;
  onSome = 0;
  onAll = 0;

  /** @param {Sent} sent @param {number} does */
  add(sent, does) {
    const keys = keysOf(sent);
    this.byKey ??= new Map();
    for (const key of keys) this.byKey.set(key, does | (this.byKey.get(key) ?? 0));
    this.onSome |= does;
    if (keys.length === 0) this.onAll |= does;
  }

  /** @param {Sent} sent @param {number} does @returns {boolean} whether one of them did so to a key of this command */
  has(sent, does) {
    if (!(this.onSome & does)) return false;
    const keys = keysOf(sent);
    return keys.length === 0 || keys.some((key) => (this.onAll | (this.byKey?.get(key) ?? 0)) & does);
  }
}

/** @param {Sent} sent */
const isRepeatable = ({ name, args, script }) =>
  Boolean((script ? script.flags : deliveryFlags(name, args)) & IDEMPOTENT);

/**
 * Finds writes to what an earlier command has read: repeated, that one would return something else. So neither of
 * them may be repeated.
 * @template {Sent} T
 * @param {T[]} queue in the order of execution
 * @returns {Set<T> | undefined} undefined if there are none, as in most queues
 */
function changesOfRead(queue) {
  const first = queue.findIndex((sent) => doing(sent) & READS);
  const last = first < 0 ? -1 : queue.findLastIndex((sent) => doing(sent) & CHANGES);
  if (last <= first) return undefined;
  /** @type {Set<T>} */
  const changes = new Set();
  const reads = new Effects();
  for (let at = first; at <= last; at++) {
    const sent = queue[at];
    const does = doing(sent);
    if (reads.has(sent, does >> 2)) changes.add(sent);
    if (does & READS) reads.add(sent, does & READS);
  }
  return changes.size > 0 ? changes : undefined;
}

/**
 * Finds commands of a pipeline that must not be repeated because of others: those that `changesOfRead` finds, and
 * what reads or writes a key to which a later command writes that is not repeated.
 * @template {Sent} T
 * @param {T[]} queue in the order of execution
 * @returns {Set<T> | undefined} undefined if there are none, as in most queues
 */
function unsafeTogether(queue) {
  if (!queue.some((sent) => doing(sent) & CHANGES)) return undefined;
  const changes = changesOfRead(queue);
  if (!changes && queue.every((sent) => !(doing(sent) & CHANGES) || isRepeatable(sent))) return undefined;
  const unsafe = changes ?? new Set();
  const rejected = new Effects();
  // A transaction in a pipeline is repeated as a whole or not at all.
  let isWithin = false;
  for (let at = queue.length - 1; at >= 0; at--) {
    const sent = queue[at];
    isWithin = sent.name === 'exec' || (isWithin && sent.name !== 'multi');
    const does = doing(sent);
    if (rejected.has(sent, ((does << 2) | does) & CHANGES)) unsafe.add(sent);
    if (does & CHANGES && (isWithin || unsafe.has(sent) || !isRepeatable(sent)))
      rejected.add(sent, does & CHANGES);
  }
  return unsafe.size > 0 ? unsafe : undefined;
}

module.exports = { changesOfRead, unsafeTogether };
