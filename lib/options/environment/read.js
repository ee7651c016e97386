'use strict';

// Reads environment variables, and tolerates what editors, env files and compose files add to their values.

const { ConfigurationError, masked } = require('../configuration-error');
const { containsPassword } = require('../find-password');
const { warnOnce } = require('../lenient-option');
const { readBoolean } = require('../values');

/** @typedef {Record<string, string | undefined>} Environment */

/**
 * Maps each opening quotation mark to its closing marks.
 * @type {Record<string, string>}
 */
const QUOTES = { '"': '"', "'": "'", '`': '`', '“': '”', '„': '“”', '‘': '’', '‚': '‘’', '«': '»', '»': '«' };

/** Matches invisible characters, such as byte-order marks, zero-width spaces and direction marks. */
const INVISIBLE = /[\p{Cf}\p{Default_Ignorable_Code_Point}\u2800]/gu;

/** Matches a variable name that was pasted together with its value. */
const ASSIGNMENT = /^(?:(?:export\s+)?(?:ENABLE_)?JAMBONES_\w+\s*)?=\s*/;

/** Matches what may follow a pasted value: a list separator and a comment. */
const TRAILING_TEXT = /^\s*[,;]*\s*(?:#.*)?$/;

/**
 * Removes surrounding whitespace, the quotation marks that Docker and systemd leave in place, a trailing
 * comment and invisible characters. It must not be used for passwords, which may contain any of these.
 * @param {string} raw
 * @returns {string}
 */
function cleanValue(raw) {
  // JSON and YAML strings escape quotation marks with a backslash.
  const text = raw
    .replace(INVISIBLE, '')
    .replace(/\\(["'])/g, '$1')
    .trim()
    // Without the name of its variable, a misplaced password could no longer be recognized.
    .replace(ASSIGNMENT, (name, _, all) => (name !== all && containsPassword(name) ? name : ''));
  const closing = Object.hasOwn(QUOTES, text[0] ?? '') ? [...QUOTES[text[0]]] : [];
  const ends = closing.map((mark) => text.indexOf(mark, 1)).filter((end) => end > 0);
  const end = Math.min(...ends);
  if (ends.length > 0 && TRAILING_TEXT.test(text.slice(end + 1))) return cleanValue(text.slice(1, end));
  return text
    .replace(/(?:^|\s)#.*$/gm, '')
    .trim()
    .replace(/[,;]+$/, '');
}

/**
 * Matches what an env file may leave around a name: preceding lines, whitespace, quotation marks and
 * `export`.
 */
const AROUND_NAMES = /^(?:[\s\S]*[\r\n])?[\s"']*(?:export\s+)?|[\s"']+$/g;

/**
 * Repairs variable names. The `--env-file` option of Node.js makes a preceding byte-order mark, tab or
 * whitespace-only line part of the name.
 * @param {Environment} env
 * @returns {Environment}
 */
function normalizeNames(env) {
  const plain = (/** @type {string} */ name) => name.replace(INVISIBLE, '').replace(AROUND_NAMES, '');
  const mangled = Object.keys(env).filter((name) => name.includes('JAMBONES_') && plain(name) !== name);
  if (mangled.length === 0) return env;
  return { ...Object.fromEntries(mangled.map((name) => [plain(name), env[name]])), ...env };
}

/**
 * Reads a variable. An empty one counts as unset, because compose files and Helm charts pass optional values
 * that way.
 * @param {Environment} env
 * @param {string} variable
 * @returns {string | undefined}
 */
function text(env, variable) {
  const value = cleanValue(env[variable] ?? '') || undefined;
  if (value === undefined || !/^["'`]|["'`]$/.test(value)) return value;
  throw new ConfigurationError(
    variable,
    `is ${quoteMasked(value)}, with a quotation mark at one end. Expected a pair of them, or none. Remove the quotation marks.`
  );
}

/** pm2, Python and templates write these words for a value that is missing or not a string. */
const MISSING_VALUE_WORD = /^(?:null|undefined|none|nil|nan|false|\[object Object\])$/i;

/**
 * Reads a name, an address or a path.
 * @param {Environment} env
 * @param {string} variable
 * @returns {string | undefined}
 */
function word(env, variable) {
  const value = text(env, variable);
  if (value === undefined || !MISSING_VALUE_WORD.test(value)) return value;
  throw new ConfigurationError(
    variable,
    `is the word "${value}", which pm2 and templates write for a value that is missing or not a string. Set the value, or unset the variable.`
  );
}

/**
 * Reads a name that errors or metrics show, and that an app can start without.
 * @param {Environment} env
 * @param {string} variable
 * @param {typeof text} read
 * @returns {string | undefined}
 */
function optionalName(env, variable, read) {
  const value = read(env, variable);
  if (!containsPassword(value)) return value;
  warnOnce(`${variable} contains a password, and is ignored`, 'REDIS_OPTION_IGNORED');
  return undefined;
}

/**
 * Reads a boolean from the first word of a variable. Any word that does not mean "no" is true. In
 * realtimedb-helpers, even "0" and "false" were true.
 * @param {Environment} env
 * @param {string} variable
 * @returns {boolean | undefined} undefined when not set
 */
function readFlag(env, variable) {
  const raw = cleanValue(env[variable] ?? '');
  const [word] = /[\p{L}\p{N}]+/u.exec(raw.normalize('NFKC')) ?? [raw];
  return raw === '' ? undefined : readBoolean(word);
}

const TRUE_WORD = /^(?:1|true|t|yes|y|on|enabled?|always)$/i;
/** Words such as "undefined" are left out, because pm2 and templates write them for a missing value. */
const FALSE_WORD = /^(?:0|false|f|no|n|off|disabled?|never)$/i;

/**
 * Reads a boolean whose default depends on the app, so that an unknown word must not be taken for either value.
 * @param {Environment} env
 * @param {string} variable
 * @returns {boolean | undefined} undefined when not set
 */
function readStrictFlag(env, variable) {
  const value = text(env, variable);
  if (value === undefined) return undefined;
  if (TRUE_WORD.test(value)) return true;
  if (FALSE_WORD.test(value)) return false;
  throw new ConfigurationError(
    variable,
    `is ${quoteMasked(value)}. Expected true or false. Correct it, or unset it for the default.`
  );
}

/**
 * @param {Environment} env
 * @param {string} variable
 * @param {number} fallback
 * @returns {number}
 */
function readSeconds(env, variable, fallback) {
  const value = text(env, variable);
  if (value === undefined) return fallback;
  const number = /^\d+$/.test(value) ? Number(value) : 0;
  if (number > 0 && Number.isSafeInteger(number)) return number;
  throw new ConfigurationError(
    variable,
    `is ${quoteMasked(value)}. Expected a whole number of seconds above 0, such as ${fallback}. ` +
      `Correct it, or unset it for the default of ${fallback}.`
  );
}

/**
 * @param {string} value
 * @returns {string} the value in quotes, with secrets masked
 */
const quoteMasked = (value) => `"${masked(value)}"`;

/**
 * Shortens the name of a variable for a message. In an env file, the line `NAME: password==` makes the password a part of
 * the name.
 * @param {string} name
 */
const printableName = (name) => name.replace(/\W.*/s, '...');

/**
 * Removes undefined properties, so that they do not override other options.
 * @template {Record<string, unknown>} T
 * @param {T} options
 * @returns {Partial<T>}
 */
const omitUndefined = (options) =>
  /** @type {Partial<T>} */ (Object.fromEntries(Object.entries(options).filter(([, v]) => v !== undefined)));

module.exports = {
  MISSING_VALUE_WORD,
  cleanValue,
  readFlag,
  omitUndefined,
  optionalName,
  printableName,
  readSeconds,
  readStrictFlag,
  quoteMasked,
  text,
  normalizeNames,
  word
};
