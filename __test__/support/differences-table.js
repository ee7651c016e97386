'use strict';

/** @typedef {{id: string, theirs: string, ours: string, why: string, test?: string}} Difference */

const cell = (text) => text.replaceAll('|', '\\|');

/**
 * A Markdown table of deliberate differences. Their reasons are for maintainers, so the table leaves them out.
 * @param {string} other the name of the package that is compared with
 * @param {Difference[]} differences
 */
function table(other, differences) {
  const rows = differences.map(({ theirs, ours }) => `| ${cell(theirs)} | ${cell(ours)} |`);
  return [`| ${other} | this package |`, '| --- | --- |', ...rows].join('\n');
}

module.exports = { table };
