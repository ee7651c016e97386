'use strict';

const fs = require('node:fs');
const { ConfigurationError, maskedPath } = require('../configuration-error');
const { word } = require('./read');

/**
 * The unchanged password, because a blank may be a part of it. For a file, as with secrets of Docker and
 * Kubernetes, a function that reads it again for each connection.
 *
 * @param {import('./read').Environment} env
 * @param {string} variable
 * @param {string} source the variable that names a file
 * @returns {string | (() => string) | undefined}
 */
function readPassword(env, variable, source) {
  const password = env[variable] || undefined;
  const file = word(env, source);
  if (file === undefined) return password;
  if (password !== undefined) {
    throw new ConfigurationError(
      source,
      `is set, and so is ${variable}. Expected one of them. Unset the other.`
    );
  }
  const read = () => readPasswordFile(source, file);
  // If it cannot be read, the app stops at startup.
  read();
  return read;
}

/**
 * @param {string} source
 * @param {string} file
 * @returns {string} without the line break that `echo` leaves, as a shell's `$(cat file)` has it
 */
function readPasswordFile(source, file) {
  /** @param {string} problem */
  const invalidFile = (problem) =>
    new ConfigurationError(
      source,
      `names the file "${maskedPath(file)}", which ${problem}. Expected a file with the password alone. ` +
        'Correct the path, the permissions or the file, or unset the variable.'
    );
  let content;
  try {
    content = fs.readFileSync(file);
  } catch (error) {
    throw invalidFile(`cannot be read (${/** @type {NodeJS.ErrnoException} */ (error).code})`);
  }
  const password = decoded(content).replace(/[\r\n]+$/, '');
  if (password === '') throw invalidFile('is empty');
  return password;
}

/** @param {Buffer} content Windows' shell writes UTF-16 @returns {string} */
function decoded(content) {
  const isUtf16 = content[0] === 0xff && content[1] === 0xfe;
  return content.toString(isUtf16 ? 'utf16le' : 'utf8').replace(/^\uFEFF/, '');
}

module.exports = { readPassword };
