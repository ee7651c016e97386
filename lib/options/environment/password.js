'use strict';

const { ConfigurationError, maskedPath } = require('../configuration-error');
const { fileAccess } = require('../file-access');
const { word } = require('./read');

/** @type {WeakSet<Function>} */
const fileReaders = new WeakSet();

/** @param {Function} password a password function */
const readsFile = (password) => fileReaders.has(password);

/**
 * Returns the password unchanged, because whitespace may be part of it. For a password file, such as a Docker
 * or Kubernetes secret, it returns a function that reads the file again at each call.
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
      `is set, and so is ${variable}. Expected only one of them. Unset the other.`
    );
  }
  const read = () => readPasswordFile(source, file);
  // Reading the file now stops the app at startup if it is unreadable.
  read();
  fileReaders.add(read);
  return read;
}

/**
 * @param {string} source
 * @param {string} file
 * @returns {string} the content without trailing line breaks, like `$(cat file)` in a shell
 */
function readPasswordFile(source, file) {
  /** @param {string} problem */
  const invalidFile = (problem, remedy = 'Correct the path, the permissions or the file') =>
    new ConfigurationError(
      source,
      `names the file "${maskedPath(file)}", which ${problem}. Expected a file that contains only the password. ` +
        `${remedy}, or unset the variable.`
    );
  let content;
  try {
    content = fileAccess.read(file);
  } catch (error) {
    throw invalidFile(`cannot be read (${/** @type {NodeJS.ErrnoException} */ (error).code})`);
  }
  let password;
  try {
    password = new TextDecoder('utf-8', { fatal: true }).decode(content).replace(/[\r\n]+$/, '');
  } catch {
    throw invalidFile('is not text in UTF-8', 'Save the file in UTF-8');
  }
  if (password === '') throw invalidFile('is empty');
  return password;
}

module.exports = { readPassword, readsFile };
