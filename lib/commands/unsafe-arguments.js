'use strict';

// Finds arguments that make a write depend on existing data or on the time.

/**
 * @typedef {import('../connection/encode').Argument[]} Arguments a command name, followed by its arguments
 */

/** A value with a shorter TTL may have expired when the command is retried. */
const MIN_SAFE_TTL_MS = 60_000;

/**
 * @param {import('../connection/encode').Argument | undefined} arg a string or bytes
 * @param {RegExp} words
 */
const isWord = (arg, words) =>
  arg !== undefined &&
  arg.length < 10 &&
  words.test(typeof arg === 'string' ? arg : Buffer.from(arg).toString('latin1'));

/**
 * @param {RegExp} words
 * @param {number} from
 * @returns {(args: Arguments) => boolean} a function that tells whether one of the words is at position
 *   `from` or later
 */
const hasOption = (words, from) => (args) => {
  for (let at = from; at < args.length; at++) if (isWord(args[at], words)) return true;
  return false;
};

const ZADD_OPTIONS = /^(?:nx|xx|gt|lt|ch|incr)$/i;

/**
 * ZADD and GEOADD have their options before the scores and members. A member may have the same name as an
 * option.
 * @param {RegExp} words
 * @returns {(args: Arguments) => boolean}
 */
const hasLeadingOption = (words) => (args) => {
  for (let at = 2; isWord(args[at], ZADD_OPTIONS); at++) if (isWord(args[at], words)) return true;
  return false;
};

/**
 * Converts the value of an expiry option to milliseconds from now.
 * @type {Record<string, (value: number) => number>}
 */
const TTL_MS_BY_UNIT = {
  ex: (value) => value * 1000,
  px: (value) => value,
  exat: (value) => value * 1000 - Date.now(),
  pxat: (value) => value - Date.now()
};

/** @param {import('../connection/encode').Argument | undefined} arg */
const numberOf = (arg) => Number(String(arg));

/**
 * GETEX and HGETEX with a short TTL may not find the value again when they are retried.
 * @param {Arguments} args
 */
function expiresSoon(args) {
  const at = args.findIndex((word, i) => i > 1 && isWord(word, /^(?:px|ex)(?:at)?$/i));
  return (
    at > 0 && !(TTL_MS_BY_UNIT[String(args[at]).toLowerCase()](numberOf(args[at + 1])) >= MIN_SAFE_TTL_MS)
  );
}

/** @param {Arguments} args an HEXPIRE or similar command, which is plain if it has no condition */
const isPlainHashExpiry = (args) => isWord(args[3], /^fields$/i) && args.length === 5 + numberOf(args[4]);

/**
 * EXPIRE and similar commands are unsafe with a condition, or with a time in the past, which deletes the key.
 * @param {string} unit
 * @param {(args: Arguments) => boolean} isPlain whether there is no condition
 * @returns {(args: Arguments) => boolean}
 */
function isUnsafeExpiry(unit, isPlain) {
  const toTtlMs = TTL_MS_BY_UNIT[unit];
  return (args) => !isPlain(args) || !(toTtlMs(numberOf(args[2])) > 0);
}

const isPlainExpiry = (/** @type {Arguments} */ args) => args.length === 3;

/**
 * These commands are safe to retry unless the function returns true. Then the reply or the data could differ.
 * @type {Record<string, (args: Arguments) => boolean>}
 */
const UNSAFE_WITH = {
  set: hasOption(/^(?:nx|xx|get|ifeq|ifne|ifdeq|ifdne)$/i, 3),
  // CH asks for the number of changes.
  zadd: hasLeadingOption(/^(?:incr|nx|ch)$/i),
  geoadd: hasLeadingOption(/^(?:nx|ch)$/i),
  bitfield: hasOption(/^(?:set|incrby)$/i, 2),
  georadius: hasOption(/^store(?:dist)?$/i, 6),
  georadiusbymember: hasOption(/^store(?:dist)?$/i, 5),
  sort: hasOption(/^store$/i, 2),
  hsetex: hasOption(/^f?(?:nx|xx)$/i, 2),
  getex: expiresSoon,
  hgetex: expiresSoon,
  expire: isUnsafeExpiry('ex', isPlainExpiry),
  pexpire: isUnsafeExpiry('px', isPlainExpiry),
  expireat: isUnsafeExpiry('exat', isPlainExpiry),
  pexpireat: isUnsafeExpiry('pxat', isPlainExpiry),
  hexpire: isUnsafeExpiry('ex', isPlainHashExpiry),
  hpexpire: isUnsafeExpiry('px', isPlainHashExpiry),
  hexpireat: isUnsafeExpiry('exat', isPlainHashExpiry),
  hpexpireat: isUnsafeExpiry('pxat', isPlainHashExpiry)
};

/**
 * With these arguments, the effect depends on existing data, which a later command of the pipeline may
 * change.
 * @type {Record<string, (args: Arguments) => boolean>}
 */
const READS_DATA_WITH = {
  zadd: hasLeadingOption(/^(?:xx|gt|lt)$/i),
  geoadd: hasLeadingOption(/^xx$/i)
};

module.exports = { READS_DATA_WITH, UNSAFE_WITH };
