'use strict';

const { randomBytes } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');

/** @typedef {import('../shared/deployment-folder').Files} Files */

// The published CLI is a single file in another folder, so the path starts at the package's root.
const TEMPLATES = path.join(require.resolve('../../package.json'), '../docs/operations');

/**
 * @param {string} name
 * @returns {string} a file of docs/operations, without the notes for manual editing
 */
const template = (name) => fs.readFileSync(path.join(TEMPLATES, name), 'utf8').replace(/^# EACH: .*\n/gm, '');

/**
 * Replaces each password placeholder with the same password in all files.
 * @param {Files} files
 * @param {Record<string, string>} [known] passwords by placeholder; the others are generated
 * @returns {Files}
 */
function withPasswords(files, known = {}) {
  const passwords = { ...known };
  const passwordFor = (/** @type {string} */ placeholder) => {
    passwords[placeholder] ??= randomBytes(24).toString('hex');
    return passwords[placeholder];
  };
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, text.replace(/CHANGE-ME-[a-z-]+/g, passwordFor)])
  );
}

module.exports = { template, withPasswords };
