'use strict';

// The options of ioredis that set an option of this package. `client.options` shows both names, and keeps the value
// that the alias had under a symbol. So a copy of the options can tell which of the two names was changed.

const { COMMAND_TIMEOUT, SENTINEL_TIMEOUT, SOCKET_TIMEOUT } = require('./deadlines');
const { readOrIgnore } = require('./lenient-option');
const { OWN } = require('./table');
const { readDuration } = require('./values');

const ALIASES = /** @type {const} */ ({
  commandTimeout: { option: 'commandDeadline', applied: COMMAND_TIMEOUT },
  socketTimeout: { option: 'suspectAfter', applied: SOCKET_TIMEOUT },
  sentinelCommandTimeout: { option: 'sentinelTimeout', applied: SENTINEL_TIMEOUT }
});

/** @typedef {keyof typeof ALIASES} Alias */

/**
 * @param {any} options
 * @param {Alias} alias
 * @returns {number | undefined} undefined if the value is absent or invalid, or is 0, which in Node.js means the default
 */
function readAlias(options, alias) {
  const [min, max] = OWN[ALIASES[alias].option].range;
  return readOrIgnore(options, alias, (name, value) => readDuration(name, value, min, max)) || undefined;
}

/**
 * Passes a new value of an alias on to its option.
 * @param {any} options
 * @param {Alias} alias
 */
function applyAlias(options, alias) {
  const { option, applied } = ALIASES[alias];
  const value = readAlias(options, alias);
  if (value === options[applied]) return;

  if (value === undefined) {
    if (options[option] === options[applied]) options[option] = /** @type {any} */ (OWN[option]).default;
    delete options[applied];
  } else {
    options[option] = value;
    options[applied] = value;
  }
}

/** @param {any} options */
function applyAliases(options) {
  for (const alias of Object.keys(ALIASES)) applyAlias(options, /** @type {Alias} */ (alias));
}

module.exports = { applyAlias, applyAliases, readAlias };
