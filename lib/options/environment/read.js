'use strict';

// Values as people type them, and as compose files, env files and editors store them.

const { ConfigurationError, masked } = require('../configuration-error');
const { readBoolean } = require('../values');

/** @typedef {Record<string, string | undefined>} Environment */

/** Opening and closing quotation marks. @type {Record<string, string>} */
const QUOTES = { '"': '"', "'": "'", '`': '`', '“': '”', '„': '“”', '‘': '’', '‚': '‘’', '«': '»', '»': '«' };

/** Invisible characters: byte-order marks, zero-width blanks, direction marks. */
const INVISIBLE = /[\p{Cf}\p{Default_Ignorable_Code_Point}\u2800]/gu;

/** The name of the variable, pasted with its value. */
const ASSIGNMENT = /^(?:(?:export\s+)?(?:ENABLE_)?JAMBONES_\w+\s*)?=\s*/;

/** After a value: a separator from the list that it was copied from, and a comment. */
const TRAILING_TEXT = /^\s*[,;]*\s*(?:#.*)?$/;

/**
 * Without blanks around it, the quotation marks that docker and systemd leave, a comment behind it, and
 * whatever is invisible. Not for passwords: any of it may be a part of one.
 * @param {string} raw
 * @returns {string}
 */
function cleanValue(raw) {
  // In strings of JSON or YAML, quotation marks are preceded by a \.
  const text = raw
    .replace(INVISIBLE, '')
    .replace(/\\(["'])/g, '$1')
    .trim()
    .replace(ASSIGNMENT, '');
  const closing = Object.hasOwn(QUOTES, text[0] ?? '') ? [...QUOTES[text[0]]] : [];
  const ends = closing.map((mark) => text.indexOf(mark, 1)).filter((end) => end > 0);
  const end = Math.min(...ends);
  if (ends.length > 0 && TRAILING_TEXT.test(text.slice(end + 1))) return cleanValue(text.slice(1, end));
  return text
    .replace(/(?:^|\s)#.*$/gm, '')
    .trim()
    .replace(/[,;]+$/, '');
}

/** What an env file leaves around a name: its byte-order mark, the empty line or the tab before it, quotation marks. */
const AROUND_NAMES = /^(?:[\s\S]*[\r\n])?[\s"']*(?:export\s+)?|[\s"']+$/g;

/**
 * Node's `--env-file` takes what stands before a name for a part of it, if that is a byte-order mark, a tab, or a
 * line of blanks.
 *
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
 * A variable that is empty counts as not set: compose files and charts hand over optional values so.
 *
 * @param {Environment} env
 * @param {string} variable
 * @returns {string | undefined}
 */
function text(env, variable) {
  const value = cleanValue(env[variable] ?? '') || undefined;
  if (value === undefined || !/^["'`]|["'`]$/.test(value)) return value;
  throw new ConfigurationError(
    variable,
    `is ${quoteMasked(value)}, with a quotation mark at one end. Expected a pair of them, or none. Take the quotation marks out.`
  );
}

/** What pm2, Python and templates make of a value that is missing, or no text. */
const MISSING_VALUE_WORD = /^(?:null|undefined|none|nil|nan|false|\[object Object\])$/i;

/**
 * A name, an address or a path.
 *
 * @param {Environment} env
 * @param {string} variable
 * @returns {string | undefined}
 */
function word(env, variable) {
  const value = text(env, variable);
  if (value === undefined || !MISSING_VALUE_WORD.test(value)) return value;
  throw new ConfigurationError(
    variable,
    `is the word "${value}", which pm2 and templates write for a value that is missing or no text. Set the value, or unset the variable.`
  );
}

/**
 * The first word counts. Any other than a no is a yes, as every word was before ("0" and "false" too, which
 * no one meant).
 *
 * @param {Environment} env
 * @param {string} variable
 * @returns {boolean | undefined} undefined when not set
 */
function readFlag(env, variable) {
  const raw = cleanValue(env[variable] ?? '');
  const [word] = /[\p{L}\p{N}]+/u.exec(raw.normalize('NFKC')) ?? [raw];
  return raw === '' ? undefined : readBoolean(word);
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

/** @param {string} value @returns {string} fit for an error message */
const quoteMasked = (value) => `"${masked(value)}"`;

/**
 * Only the properties that are set: a client tells an absent option from one that is undefined.
 *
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
  readSeconds,
  quoteMasked,
  text,
  normalizeNames,
  word
};
