'use strict';

// Commands that are safe to repeat alone, but not together. If the connection is lost after all of them, the
// first one runs again on data that later ones have changed. LRANGE, then DEL: the list would be empty.
// EXPIRE on a missing key, then HSET: now the key would expire.

const table = require('./command-table');
const { READS_DATA_WITH } = require('./unsafe-arguments');
const { IDEMPOTENT, deliveryFlags } = require('./delivery');
const { keyPositions } = require('./key-positions');
const { keyOfSubcommand, readerOf } = require('./read-only');

/** Writes that are safe to repeat, but whose effect or reply depends on the data that they find. */
const READING_WRITES = new Set(
  `bitfield expire expireat georadius georadiusbymember getex hexpire hexpireat hgetex hpexpire hpexpireat lset pexpire pexpireat pfmerge
  setrange sinterstore sort sunionstore xsetid`.split(/\s+/)
);

/** The server calls them neither reads nor writes, but they change data. Others of this kind do not. */
const UNFLAGGED_WRITES = /^(?:eval|evalsha|fcall|xgroup)$/;

// What a command does with its keys. Their data and their expiry count separately: GET, then EXPIRE is safe.
const READS_DATA = 1;
const READS_EXPIRY = 2;
const READS = READS_DATA | READS_EXPIRY;
/** Each CHANGES bit is the matching READS bit, shifted left by this much. */
const CHANGES_SHIFT = 2;
const CHANGES_EXPIRY = READS_EXPIRY << CHANGES_SHIFT;
const CHANGES = READS << CHANGES_SHIFT;
/** Depends on the arguments. */
const DEPENDS_ON_ARGUMENTS = 16;

/**
 * @typedef {object} Command
 * @property {string} name lower case
 * @property {import('../connection/encode').Argument[]} args with the name first
 * @property {{flags: number}} [script]
 */

/** @type {Map<string, number>} by name */
const effectsByName = new Map();

/** @param {string} name */
function classify(name) {
  const kind = table[name]?.[0];
  const isWrite =
    kind === '-' ? UNFLAGGED_WRITES.test(name) : kind !== 'r' && kind !== 'p' && !name.startsWith('wait');
  let effects = isWrite ? CHANGES : 0;
  if (/^p?(?:ttl|expiretime)$/.test(name)) effects = READS_EXPIRY;
  else if (kind === 'r' || READING_WRITES.has(name)) effects |= READS_DATA;
  if (/^p?expire$/.test(name) || Object.hasOwn(READS_DATA_WITH, name) || readerOf(name))
    effects |= DEPENDS_ON_ARGUMENTS;
  effectsByName.set(name, effects);
  return effects;
}

/** @param {Command} command */
function effectsOf({ name, args, script }) {
  if (script) return script.flags & IDEMPOTENT ? READS_DATA : CHANGES;
  const effects = effectsByName.get(name) ?? classify(name);
  if (!(effects & DEPENDS_ON_ARGUMENTS)) return effects;
  // Information about the server, not about a key, does not depend on writes.
  if (readerOf(name)?.(args))
    return name === 'xread' || keyOfSubcommand(name, args).length > 0 ? READS_DATA : 0;
  if (READS_DATA_WITH[name]?.(args)) return READS_DATA | CHANGES;
  // A time in the past deletes.
  return name.endsWith('expire') && Number(args[2]) > 0 ? READS_DATA | CHANGES_EXPIRY : effects;
}

/** @param {Command} command @returns {string[]} none: any key */
function keysOf({ name, args }) {
  const keys = keyPositions(name, args).map((at) => String(args[at]));
  // SORT BY weight_* reads all keys that match.
  if (name.startsWith('sort') && keys.some((key) => key.includes('*'))) return [];
  return keys.length > 0 ? keys : keyOfSubcommand(name, args);
}

/** What some of the commands do, by key. */
class KeyEffects {
  /** @type {Map<string, number> | undefined} */
  byKey;
  onAnyKey = 0;
  onAllKeys = 0;

  /** @param {Command} command @param {number} effects */
  add(command, effects) {
    const keys = keysOf(command);
    this.byKey ??= new Map();
    for (const key of keys) this.byKey.set(key, effects | (this.byKey.get(key) ?? 0));
    this.onAnyKey |= effects;
    if (keys.length === 0) this.onAllKeys |= effects;
  }

  /** @param {Command} command @param {number} effects @returns {boolean} whether one of them did so to a key of this command */
  has(command, effects) {
    if (!(this.onAnyKey & effects)) return false;
    const keys = keysOf(command);
    return keys.length === 0 || keys.some((key) => (this.onAllKeys | (this.byKey?.get(key) ?? 0)) & effects);
  }
}

/** @param {Command} command */
const isRetrySafe = ({ name, args, script }) =>
  Boolean((script ? script.flags : deliveryFlags(name, args)) & IDEMPOTENT);

/**
 * Finds writes to what an earlier command has read: repeated, that one would return something else. So neither of
 * them may be repeated.
 * @template {Command} T
 * @param {T[]} queue in the order of execution
 * @returns {Set<T> | undefined} undefined if there are none, as in most queues
 */
function writesAfterReads(queue) {
  const first = queue.findIndex((command) => effectsOf(command) & READS);
  const last = first < 0 ? -1 : queue.findLastIndex((command) => effectsOf(command) & CHANGES);
  if (last <= first) return undefined;
  /** @type {Set<T>} */
  const changes = new Set();
  const reads = new KeyEffects();
  for (let at = first; at <= last; at++) {
    const command = queue[at];
    const effects = effectsOf(command);
    if (reads.has(command, effects >> CHANGES_SHIFT)) changes.add(command);
    if (effects & READS) reads.add(command, effects & READS);
  }
  return changes.size > 0 ? changes : undefined;
}

/**
 * Finds commands of a pipeline that must not be repeated because of others: those that `writesAfterReads` finds, and
 * what reads or writes a key to which a later command writes that is not repeated.
 * @template {Command} T
 * @param {T[]} queue in the order of execution
 * @returns {Set<T> | undefined} undefined if there are none, as in most queues
 */
function unsafeToRetry(queue) {
  if (!queue.some((command) => effectsOf(command) & CHANGES)) return undefined;
  const changes = writesAfterReads(queue);
  if (!changes && queue.every((command) => !(effectsOf(command) & CHANGES) || isRetrySafe(command)))
    return undefined;
  const unsafe = changes ?? new Set();
  const unretriedWrites = new KeyEffects();
  // A transaction in a pipeline is repeated as a whole or not at all.
  let isInTransaction = false;
  for (let at = queue.length - 1; at >= 0; at--) {
    const command = queue[at];
    if (command.name === 'exec') isInTransaction = true;
    else if (command.name === 'multi') isInTransaction = false;
    const effects = effectsOf(command);
    const conflicting = ((effects << CHANGES_SHIFT) | effects) & CHANGES;
    if (unretriedWrites.has(command, conflicting)) unsafe.add(command);
    if (!(effects & CHANGES)) continue;
    if (isInTransaction || unsafe.has(command) || !isRetrySafe(command))
      unretriedWrites.add(command, effects & CHANGES);
  }
  return unsafe.size > 0 ? unsafe : undefined;
}

module.exports = { writesAfterReads, unsafeToRetry };
