'use strict';

// Writes measured figures into the documentation. Used by the benchmark and the chaos test.

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { ROOT } = require('../common/root');

/**
 * Replaces everything between `<!-- NAME:begin -->` and `<!-- NAME:end -->`.
 * @param {string} page relative to the repository
 * @param {string} name
 * @param {string[]} paragraphs
 */
function writeSection(page, name, paragraphs) {
  const file = path.join(ROOT, page);
  const [begin, end] = [`<!-- ${name}:begin -->`, `<!-- ${name}:end -->`];
  const [before, rest] = fs.readFileSync(file, 'utf8').split(begin);
  const after = rest?.split(end)[1];
  if (after === undefined) throw new Error(`${page} lacks the markers ${begin} and ${end}`);
  fs.writeFileSync(file, [before + begin, ...paragraphs, end + after].join('\n\n'));
}

/** @returns {string} the version of this package, with the measured commit if this is a clone */
function measuredVersion() {
  const { version } = require('../../package.json');
  const git = (/** @type {string[]} */ ...args) =>
    execFileSync('git', args, { cwd: ROOT, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
  try {
    const changes = git('status', '--porcelain', '--untracked-files=no', '--', '.', ':!docs', ':!*.md');
    return `${version} (${git('rev-parse', '--short', 'HEAD')}${changes ? ' with uncommitted changes' : ''})`;
  } catch {
    return version;
  }
}

module.exports = { measuredVersion, writeSection };
