'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { ROOT } = require('../../scripts/common/root');

/** The pages that tell how the package gets into an app. */
const PAGES = [
  'README.md',
  'MIGRATION.md',
  'docs/installation.md',
  'docs/production.md',
  'docs/helpers.md',
  'docs/rare-cases.md'
];

/** @param {string} page */
const textOf = (page) => fs.readFileSync(path.join(ROOT, page), 'utf8');

/**
 * @param {string} page
 * @returns {string[]} what readers copy into a shell: each block of code that names no language
 */
function commandsOf(page) {
  return [...textOf(page).matchAll(/^```(\w*)\n(.*?)^```$/gms)]
    .filter(([, language]) => language === '')
    .map(([, , code]) => code);
}

/**
 * @param {string} page
 * @param {string} part of the commands
 * @returns {string} the commands as they stand there
 */
function commandsWith(page, part) {
  const found = commandsOf(page).filter((commands) => commands.includes(part));
  if (found.length !== 1) throw new Error(`${page} has ${found.length} blocks with ${part}`);
  return found[0];
}

module.exports = { PAGES, commandsOf, commandsWith, textOf };
