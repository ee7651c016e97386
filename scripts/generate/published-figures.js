'use strict';

// Writes measured figures into the documentation. Used by the benchmark and the chaos test.

const fs = require('node:fs');
const path = require('node:path');
const { gitOutput } = require('../common/git');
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
  const commit = gitOutput('rev-parse', '--short', 'HEAD');
  if (!commit) return version;

  const changes = gitOutput('status', '--porcelain', '--untracked-files=no', '--', '.', ':!docs', ':!*.md');
  return `${version} (${commit}${changes ? ' with uncommitted changes' : ''})`;
}

module.exports = { measuredVersion, writeSection };
