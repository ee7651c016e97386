'use strict';

const { escapeControlChars } = require('../../lib/escape-control-chars');

const WIDTH = 80;

/** @param {unknown} value @returns {string} JSON that does nothing to a terminal, and is the same to a program */
const visibleJson = (value) => JSON.stringify(value, null, 2).split('\n').map(escapeControlChars).join('\n');

/**
 * Text for people: with escaped control characters, and wrapped between words. Long words are not broken,
 * so that they can be copied.
 * @param {string} text
 * @param {string} [head] what stands in front of it, and nothing below
 * @returns {string}
 */
function paragraph(text, head = '') {
  const { isTTY, columns } = process.stdout;
  const width = isTTY && columns ? Math.min(columns, WIDTH) : WIDTH;
  const margin = ' '.repeat(head.length);
  // Text from a server could otherwise use spaces to look like a separate line.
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
