'use strict';

// The symbolic links that an operator has put into a deployment folder.

const fs = require('node:fs');
const path = require('node:path');
const { ifReadable } = require('../shared/processes');

/** @param {string} file */
const isLink = (file) => fs.lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink();

/**
 * @param {string} file
 * @returns {string} the path to which its symbolic links lead. Only the folder of that path has to exist
 */
function targetOf(file) {
  // This also throws for a loop of links.
  const stats = fs.statSync(file, { throwIfNoEntry: false });
  if (stats && !stats.isFile()) throw new Error('it is not a regular file');

  const folder = fs.realpathSync(path.dirname(file));
  return isLink(file)
    ? targetOf(path.resolve(folder, fs.readlinkSync(file)))
    : path.join(folder, path.basename(file));
}

/**
 * @param {string} one
 * @param {string} other
 */
const isSameFile = (one, other) => ifReadable(() => targetOf(one) === targetOf(other)) ?? false;

/**
 * @param {string} folder
 * @returns {string[]} the links at any depth
 */
function linksIn(folder) {
  const entries = ifReadable(() => fs.readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.flatMap((entry) => {
    const name = path.join(folder, entry.name);
    if (entry.isDirectory()) return linksIn(name);
    return entry.isSymbolicLink() ? name : [];
  });
}

/**
 * Renames a subfolder of the current folder, and corrects the links that lead into it.
 * @param {string} oldName
 * @param {string} newName
 */
function renameFolder(oldName, newName) {
  fs.renameSync(oldName, newName);

  for (const link of linksIn('.')) {
    const folder = path.dirname(link);
    const [first, ...rest] = path.relative('.', path.resolve(folder, fs.readlinkSync(link))).split(path.sep);
    if (first !== oldName) continue;
    fs.unlinkSync(link);
    fs.symlinkSync(path.relative(folder, path.join(newName, ...rest)) || '.', link);
  }
}

module.exports = { isLink, isSameFile, renameFolder, targetOf };
