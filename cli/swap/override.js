'use strict';

// pnpm and yarn would install realtimedb-helpers alongside this package for other packages that depend on it.
// An override prevents that. This module edits the one in pnpm-workspace.yaml.

const { CommandLineError } = require('../shared/command-line-error');
const { HELPERS } = require('./names');

const ENTRY = new RegExp(`^[ \\t]+["']?${HELPERS}["']?[ \\t]*:.*(?:\\r?\\n|$)`, 'm');
const SECTION = /^overrides:[ \t]*(?:#.*)?(?:\r?\n|$)((?:[ \t]+\S.*(?:\r?\n|$))*)/m;

/**
 * @param {string} text of pnpm-workspace.yaml
 * @param {string} [spec] undefined removes the override
 * @returns {string}
 */
function withOverride(text, spec) {
  const section = SECTION.exec(text);
  if (!section) {
    if (spec === undefined) return text;
    if (/^overrides:/m.test(text))
      throw new CommandLineError(`add "${HELPERS}": "${spec}" to "overrides" in pnpm-workspace.yaml by hand`);
    return `${text}${text === '' || text.endsWith('\n') ? '' : '\n'}overrides:\n  "${HELPERS}": "${spec}"\n`;
  }
  const [whole, entries] = section;
  const [indent] = /^[ \t]*/.exec(entries) ?? [];
  const others = entries.replace(ENTRY, '');
  const added = spec === undefined ? '' : `${indent || '  '}"${HELPERS}": "${spec}"\n`;
  const head = whole.slice(0, whole.length - entries.length);
  const replaced = others + added === '' ? '' : head + added + others;
  return text.slice(0, section.index) + replaced + text.slice(section.index + whole.length);
}

module.exports = { withOverride };
