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
  const invalidFile = (problem) =>
    new ConfigurationError(
      source,
      `names the file "${maskedPath(file)}", which ${problem}. Expected a file that contains only the password. ` +
        'Correct the path, the permissions or the file, or unset the variable.'
    );
  let content;
  try {
    content = fileAccess.read(file);
  } catch (error) {
    throw invalidFile(`cannot be read (${/** @type {NodeJS.ErrnoException} */ (error).code})`);
  }
  const password = decoded(content).replace(/[\r\n]+$/, '');
  if (password === '') throw invalidFile('is empty');
  return password;
}

/**
 * @param {Buffer} content may be UTF-16, which PowerShell writes
 * @returns {string}
 */
function decoded(content) {
  const isUtf16 = content[0] === 0xff && content[1] === 0xfe;
  return content.toString(isUtf16 ? 'utf16le' : 'utf8').replace(/^\uFEFF/, '');
}

module.exports = { readPassword, readsFile };
