'use strict';

const { escapeControlChars } = require('../../lib/escape-control-chars');

const WIDTH = 80;

/**
 * @param {unknown} value
 * @returns {string} JSON in which control characters are escaped
 */
const visibleJson = (value) => JSON.stringify(value, null, 2).split('\n').map(escapeControlChars).join('\n');

/**
 * Escapes control characters and wraps the text. Long words are not split, so that they can be copied.
 * @param {string} text
 * @param {string} [head] a label before the first line; the following lines are indented by its width
 * @returns {string}
 */
function paragraph(text, head = '') {
  const { isTTY, columns } = process.stdout;
  const width = isTTY && columns ? Math.min(columns, WIDTH) : WIDTH;
  const margin = ' '.repeat(head.length);
  // Runs of spaces are collapsed, so that text from a server cannot imitate a separate line.
  const [first, ...words] = escapeControlChars(text).trim().split(/ +/);
  const lines = [head + first];
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`;
    if ([...longer].length <= width) lines[lines.length - 1] = longer;
    else lines.push(margin + word);
  }
  return lines.join('\n');
}

module.exports = { paragraph, visibleJson };
