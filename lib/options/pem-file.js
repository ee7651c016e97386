'use strict';

const { ConfigurationError, looksLikeKeyMaterial, maskedPath } = require('./configuration-error');
const { fileAccess } = require('./file-access');

/**
 * @param {string} source the variable or the option that names the file
 * @param {any} file
 * @param {'variable' | 'option'} kind the kind of `source`
 * @returns {Buffer}
 */
function readPemFile(source, file, kind) {
  try {
    return fileAccess.read(file);
  } catch (cause) {
    // The variable or option may hold a key instead of a path. The file system's error would quote it, so it
    // is left out.
    if (looksLikeKeyMaterial(String(file))) {
      throw new ConfigurationError(
        source,
        'contains a certificate or a key instead of a path. Expected the path of a PEM file. Write it to a file that this process ' +
          'may read, and set the path.'
      );
    }

    const { code, message } = /** @type {NodeJS.ErrnoException} */ (cause);
    const shown = maskedPath(String(file));
    const isShown = shown === file;
    throw new ConfigurationError(
      source,
      `names the file "${shown}", which cannot be read: ${isShown ? message : code}. Expected a PEM file that ` +
        `this process may read. Correct the path or the permissions, or unset the ${kind}.`,
      isShown ? { cause } : undefined
    );
  }
}

exports.readPemFile = readPemFile;
