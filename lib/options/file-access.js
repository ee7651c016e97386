'use strict';

const fs = require('node:fs');

/**
 * Access to the password files, keys and certificates that the settings name. `doctor --pid` replaces it, because it
 * must not open another process's files with its own permissions.
 */
exports.fileAccess = {
  /** Whether the addon may open the same paths. */
  isDirect: true,
  /** @type {(file: string) => boolean} */
  exists: (file) => fs.existsSync(file),
  /** @type {(file: string) => Buffer} */
  read: (file) => fs.readFileSync(file)
};
