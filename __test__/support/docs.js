'use strict';

// Reads the manual for the tests that run its commands. A page is a path relative to the repository.

const fs = require('node:fs');
const path = require('node:path');
const { ROOT } = require('../../scripts/common/root');

/** The pages that tell how the package gets into an app. */
const PAGES = [
  'README.md',
  'MIGRATION.md',
  'docs/swap.md',
  'docs/installation.md',
  'docs/production.md',
  'docs/helpers.md'
];

/** @param {string} page */
const textOf = (page) => fs.readFileSync(path.join(ROOT, page), 'utf8');

/**
 * @param {string} page
 * @param {string} heading its beginning
 * @returns {string} the text from that heading to the next one of any level
 */
function sectionOf(page, heading) {
  const sections = textOf(page).split(/^##+ /m);
  const section = sections.find((text) => text.startsWith(heading));
  if (section === undefined) throw new Error(`${page} has no heading that starts with "${heading}"`);
  return section;
}

/**
 * @param {string} text
 * @returns {string[]} what readers copy into a shell: each block of code that names no language
 */
function commandsIn(text) {
  return [...text.matchAll(/^```(\w*)\n(.*?)^```$/gms)]
    .filter(([, language]) => language === '')
    .map(([, , code]) => code);
}

/** @param {string} page */
const commandsOf = (page) => commandsIn(textOf(page));

/** @type {(page: string, heading: string) => string[]} */
const commandsUnder = (page, heading) => commandsIn(sectionOf(page, heading));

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

module.exports = { PAGES, commandsOf, commandsUnder, commandsWith, sectionOf, textOf };
