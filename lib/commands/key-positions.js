'use strict';

const table = require('./command-table');

/**
 * @typedef {import('../connection/encode').Argument[]} Arguments a command name, followed by its arguments
 */

/**
 * @param {number} at
 * @param {string} names
 * @returns {[string, number][]}
 */
const countedAt = (at, names) => names.split(' ').map((name) => [name, at]);

/** These commands have a key count at the given position, followed by the keys. */
const COUNTED_KEYS = new Map([
  ...countedAt(1, 'zunion zinter zdiff sintercard sunioncard sdiffcard zintercard lmpop zmpop'),
  ...countedAt(2, 'blmpop bzmpop zunionstore zinterstore zdiffstore'),
  ...countedAt(1, 'ts.nrange ts.nrevrange'),
  ...countedAt(2, 'cms.merge tdigest.merge'),
  ...countedAt(2, 'eval evalsha eval_ro evalsha_ro fcall fcall_ro')
]);

/**
 * These commands have keys that follow certain keywords.
 * @type {Map<string, (args: Arguments) => number[]>}
 */
const KEYS_AFTER_WORDS = new Map([
  ['georadius', (args) => [1, ...positionsAfter(args, 6, /^store(?:dist)?$/i)]],
  ['georadiusbymember', (args) => [1, ...positionsAfter(args, 5, /^store(?:dist)?$/i)]],
  // The arguments are key patterns, except in `GET #`, which means the element itself.
  ['sort', (args) => [1, ...positionsAfter(args, 2, /^(?:by|get|store)$/i).filter((at) => args[at] !== '#')]],
  ['sort_ro', (args) => [1, ...positionsAfter(args, 2, /^(?:by|get)$/i).filter((at) => args[at] !== '#')]],
  ['himport', (args) => (/^set$/i.test(String(args[1])) ? [2] : [])],
  ['bless', (args) => (/^scan$/i.test(String(args[1])) ? [] : [2])],
  ['xread', keysOfStreams],
  ['xreadgroup', keysOfStreams],
  ['migrate', keysOfMigrate],
  // Each key is followed by a value.
  ['msetex', (args) => range(0, Number(args[1]) || 0).map((i) => 2 + 2 * i)]
]);

/**
 * @param {Arguments} args
 * @param {number} start
 * @param {RegExp} words
 * @returns {number[]} positions of the arguments that follow one of the words
 */
function positionsAfter(args, start, words) {
  const found = [];
  for (let at = start; at < args.length - 1; at++) {
    if (words.test(String(args[at]))) found.push(++at);
  }
  return found;
}

/**
 * @param {Arguments} args an XREAD or XREADGROUP command, whose keys, groups and consumers may have the same
 *   names as options
 * @param {string} option in lower case
 * @returns {number | undefined} the position after the option
 */
function streamOption(args, option) {
  for (let at = 1; at < args.length; at++) {
    const word = String(args[at]).toLowerCase();
    if (word === option) return at + 1;
    if (word === 'streams') break;
    if (word === 'group') at += 2;
  }
  return undefined;
}

/** @param {Arguments} args STREAMS is followed by the keys, and then by the same number of IDs */
function keysOfStreams(args) {
  const first = streamOption(args, 'streams');
  return first === undefined ? [] : range(first, first + Math.floor((args.length - first) / 2));
}

/** @param {Arguments} args either one key, or an empty string and several keys after KEYS */
function keysOfMigrate(args) {
  if (args[3] !== '') return [3];
  let at = 6;
  // A user name or a password may be the word `keys`, so the arguments of AUTH and AUTH2 are skipped.
  for (; at < args.length && !/^keys$/i.test(String(args[at])); at++)
    at += ['auth', 'auth2'].indexOf(String(args[at]).toLowerCase()) + 1;
  return range(at + 1, args.length);
}

/**
 * @param {number} start
 * @param {number} end
 */
const range = (start, end) => Array.from({ length: Math.max(0, end - start) }, (_, i) => start + i);

/**
 * @param {string} name
 * @param {Arguments} args
 * @returns {number[]} positions of the keys
 */
function keyPositions(name, args) {
  const counted = COUNTED_KEYS.get(name);
  if (counted !== undefined) {
    // A wrong count may exceed the number of arguments, so the positions end with the last argument.
    const keys = range(counted + 1, Math.min(args.length, counted + 1 + (Number(args[counted]) || 0)));
    return name.endsWith('store') || name.endsWith('.merge') ? [1, ...keys] : keys;
  }
  const afterWords = KEYS_AFTER_WORDS.get(name);
  return afterWords === undefined ? keysOfTable(name, args) : afterWords(args);
}

/**
 * Caches the first key, the last key and the step of each command.
 * @type {Map<string, number[]>}
 */
const rows = new Map();

/** @param {string} name */
function rowOf(name) {
  let row = rows.get(name);
  if (row === undefined) {
    row = (table[name] ?? '- 0 0 0').slice(2).split(' ').map(Number);
    rows.set(name, row);
  }
  return row;
}

/**
 * @param {string} name
 * @param {Arguments} args
 */
function keysOfTable(name, args) {
  const [first, last, step] = rowOf(name);
  if (first === 0) return [];
  const end = last < 0 ? args.length + last : last;
  const positions = [];
  for (let at = first; at <= end && at < args.length; at += step || 1) positions.push(at);
  return positions;
}

/**
 * @param {string} name
 * @returns {'first' | 'several' | 'unknown'} which arguments are the keys that the command accesses
 */
function keyLayout(name) {
  // SORT accesses all keys that match a pattern.
  if (name.startsWith('sort')) return 'unknown';
  if (COUNTED_KEYS.has(name) || KEYS_AFTER_WORDS.has(name)) return 'several';
  const [first, last] = rowOf(name);
  if (first === 0) return 'unknown';
  return first === 1 && last === 1 ? 'first' : 'several';
}

module.exports = { keyLayout, keyPositions, streamOption };
