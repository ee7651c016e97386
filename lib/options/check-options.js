'use strict';

// Options are never ignored silently.

const { ConfigurationError } = require('./configuration-error');
const { warnOnce } = require('./lenient-option');
const { CLIENT } = require('./table');
const { TLS_FILES } = require('./tls-table');

/**
 * @typedef {object} Known
 * @property {Set<string>} taken the accepted options, including those that have no effect
 * @property {Map<string, string>} refused the unsupported options, each with the reason
 */

/** Names that differ in more letters are not suggested as corrections. */
const MAX_EDIT_DISTANCE = 2;

/**
 * Throws for unsupported options. Unknown options cause only a warning, because ioredis ignores them and some
 * libraries pass on options that are not meant for the client.
 * @param {Record<string, any>} given
 * @param {Known} [known]
 * @param {string} [prefix] the enclosing option, followed by a dot
 */
function checkOptions(given, known = CLIENT, prefix = '') {
  for (const [name, value] of Object.entries(given)) {
    if (known.taken.has(name)) continue;
    const reason = known.refused.get(name);
    if (reason === undefined) reportUnknown(name, known, prefix);
    else if (!isUnset(value))
      throw new ConfigurationError(`option ${prefix}${name}`, `is not supported: ${reason}`);
  }
}

/**
 * Warns about the parts of `tls.files` that are ignored. They are no error, because a client may connect
 * without them, for example with the default CAs.
 * @param {string} option
 * @param {unknown} files
 */
function checkTlsFiles(option, files) {
  if (!files) return;
  if (typeof files !== 'object' || Array.isArray(files)) {
    const message = `option ${option} is not an object such as {ca, cert, key}; the option is ignored`;
    return warnOnce(message, 'REDIS_OPTION_IGNORED');
  }
  for (const name of Object.keys(files))
    if (!TLS_FILES.taken.has(name)) warnUnknown(`${option}.${name}`, closestOption(name, TLS_FILES));
}

/** @param {unknown} value */
const isUnset = (value) => !value || (Array.isArray(value) && value.length === 0);

/**
 * @param {string} name the name of an unknown option
 * @param {Known} known
 * @param {string} prefix
 */
function reportUnknown(name, known, prefix) {
  const suggestion = closestOption(name, known);
  // A misspelt option inside `tls` may matter for security, so it is an error.
  if (suggestion && prefix)
    throw new ConfigurationError(`option ${prefix}${name}`, `does not exist; did you mean ${suggestion}?`);
  warnUnknown(`${prefix}${name}`, suggestion);
}

/**
 * @param {string} option
 * @param {string | undefined} suggestion
 */
function warnUnknown(option, suggestion) {
  const question = suggestion ? `; did you mean ${suggestion}?` : '';
  warnOnce(`${option} is not a Redis client option and is ignored${question}`, 'REDIS_UNKNOWN_OPTION');
}

/**
 * @param {string} name
 * @param {Known} known
 * @returns {string | undefined} the most similar option
 */
function closestOption(name, { taken, refused }) {
  const lower = name.toLowerCase();
  /** @type {string | undefined} */
  let best;
  let least = Math.min(MAX_EDIT_DISTANCE, Math.floor(name.length / 3)) + 1;
  for (const option of [...taken, ...refused.keys()]) {
    if (Math.abs(option.length - name.length) >= least) continue;
    const edits = editDistance(lower, option.toLowerCase());
    if (edits < least) {
      least = edits;
      best = option;
    }
  }
  return best;
}

/**
 * Returns the number of insertions, deletions, replacements and swaps of adjacent letters that turn one word
 * into the other.
 * @param {string} a
 * @param {string} b
 */
function editDistance(a, b) {
  /** @type {number[]} */
  let beforeLast = [];
  let last = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const same = a[i - 1] === b[j - 1];
      row[j] = Math.min(row[j - 1] + 1, last[j] + 1, last[j - 1] + (same ? 0 : 1));
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (swapped) row[j] = Math.min(row[j], beforeLast[j - 2] + 1);
    }
    beforeLast = last;
    last = row;
  }
  return last[b.length];
}

module.exports = { checkOptions, checkTlsFiles, editDistance, isUnset };
