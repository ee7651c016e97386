'use strict';

const { randomBytes } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');

/** @typedef {import('../deployment/file-access').Files} Files */

// The published CLI is a single file in another folder, so the path starts at the package's root.
const TEMPLATES = path.join(require.resolve('../../package.json'), '../docs/operations');

/**
 * @param {string} name
 * @returns {string} a file of docs/operations, without the notes for manual editing
 */
const template = (name) => fs.readFileSync(path.join(TEMPLATES, name), 'utf8').replace(/^# EACH: .*\n/gm, '');

/**
 * @param {string} password
 * @returns {string} as one word for the shell and for HAProxy, which have the same single quotes
 */
const quoted = (password) =>
  /^[\w+/=.,:@%-]+$/.test(password) ? password : `'${password.replaceAll("'", "'\\''")}'`;

/**
 * @param {Files} files
 * @param {(placeholder: string) => string} passwordFor
 * @returns {Files}
 */
const withPasswords = (files, passwordFor) =>
  Object.fromEntries(
    Object.entries(files).map(([name, text]) => [
      name,
      text.replace(/CHANGE-ME-[a-z-]+/g, (placeholder) => quoted(passwordFor(placeholder)))
    ])
  );

/**
 * Replaces each password placeholder with the same new password in all files.
 * @param {Files} files
 * @returns {Files}
 */
function withNewPasswords(files) {
  /** @type {Record<string, string>} */
  const passwords = {};
  return withPasswords(files, (placeholder) => {
    passwords[placeholder] ??= randomBytes(24).toString('hex');
    return passwords[placeholder];
  });
}

module.exports = { template, withNewPasswords, withPasswords };
