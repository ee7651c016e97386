'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { binaryName } = require('../../lib/connection/native/find-native');
const { ROOT } = require('../common/root');

/**
 * Copies parts of this checkout, with another binary: the one of the checkout stays what it is.
 * @param {string} folder replaced, if it is there
 * @param {string[]} parts files and folders
 * @param {string} library that cargo built
 */
function copyPackage(folder, parts, library) {
  fs.rmSync(folder, { recursive: true, force: true });
  for (const part of parts) fs.cpSync(path.join(ROOT, part), path.join(folder, part), { recursive: true });
  fs.copyFileSync(library, path.join(folder, binaryName()));
}

module.exports = { copyPackage };
