'use strict';

// Reads and sets the lines of a configuration file by their beginning.

/** `trim()` would also remove a no-break space, which is part of a value. */
const TRAILING_SPACE = /(?<![ \t-\r])[ \t-\r]+$/;

/**
 * Sets lines of a configuration file. Of repeated lines, the last is set, because it overrides the others. A line that
 * is commented out is reused, and a missing one is appended.
 * @param {string} text
 * @param {Record<string, string | number | undefined>} values by the beginning of their line
 * @param {string} [separator] between name and value
 */
function setLines(text, values, separator = ' ') {
  const lines = text.replace(TRAILING_SPACE, '').split('\n');
  for (const [name, value] of Object.entries(values)) {
    if (value === undefined) continue;
    const start = name + separator;
    let at = lines.findLastIndex((line) => line.startsWith(start));
    if (at < 0) at = lines.findIndex((line) => line.startsWith(`# ${start}`));
    lines[at < 0 ? lines.length : at] = start + value;
  }
  return `${lines.join('\n')}\n`;
}

/**
 * @param {string} text
 * @param {string} start the beginning of a line, including the separator
 * @returns {string | undefined} the rest of the last such line
 */
function lineValue(text, start) {
  const line = text.split('\n').findLast((candidate) => candidate.startsWith(start));
  return line
    ?.slice(start.length)
    .replace(/^[ \t]+/, '')
    .replace(TRAILING_SPACE, '');
}

module.exports = { lineValue, setLines };
