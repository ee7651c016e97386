'use strict';

// Reads the command line of a script.

const { parseArgs } = require('node:util');
const { escapeControlChars } = require('../../lib/escape-control-chars');
const { say } = require('./output');

/**
 * Prints the problem and the usage, and exits with code 2.
 * @param {string} usage
 * @param {string} problem
 * @returns {never}
 */
function refuse(usage, problem) {
  process.stderr.write(`${escapeControlChars(problem)}\n${usage}\n`);
  process.exit(2);
}

/**
 * Parses the flags of a script. Exits on --help or an unknown flag.
 * @template {import('node:util').ParseArgsConfig} T
 * @param {string} usage
 * @param {T} config
 */
function readArguments(usage, config) {
  const options = { ...config.options, help: { type: /** @type {const} */ ('boolean'), short: 'h' } };
  try {
    const parsed = parseArgs(/** @type {T} */ ({ ...config, options }));
    if (!(/** @type {any} */ (parsed.values).help)) return parsed;
    say(usage);
    process.exit(0);
  } catch (error) {
    const [problem] = /** @type {Error} */ (error).message.split('. ');
    return refuse(usage, problem);
  }
}

/**
 * Parses the value of a flag as a regular expression, or ends the script with its usage.
 * @param {string} usage
 * @param {string} flag
 * @param {string} text
 * @param {string} [modifiers]
 */
function readPattern(usage, flag, text, modifiers) {
  try {
    return new RegExp(text, modifiers);
  } catch (error) {
    return refuse(usage, `${flag}: ${/** @type {Error} */ (error).message}`);
  }
}

/**
 * Parses the value of a flag as a positive integer, or ends the script with its usage.
 * @param {string} usage
 * @param {string} flag
 * @param {string | undefined} text
 * @returns {number | undefined} undefined if the flag was not given
 */
function readPositiveInteger(usage, flag, text) {
  if (text === undefined) return undefined;
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1)
    refuse(usage, `${flag} must be a positive integer, not "${text}"`);
  return value;
}

module.exports = { readArguments, readPattern, readPositiveInteger, refuse };
