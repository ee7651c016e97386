'use strict';

const { escapeControlChars } = require('../../lib/escape-control-chars');
const { withoutPasswords } = require('./hidden-passwords');

const WIDTH = 80;

/**
 * @param {unknown} value
 * @returns {string} JSON in which control characters are escaped
 */
const visibleJson = (value) => JSON.stringify(value, null, 2).split('\n').map(escapeControlChars).join('\n');

/** @returns {number} the number of columns that a line of output should not exceed */
function lineWidth() {
  const { isTTY, columns } = process.stdout;
  return isTTY && columns ? Math.min(columns, WIDTH) : WIDTH;
}

/**
 * Escapes control characters and wraps the text. Long words are not split, so that they can be copied.
 * @param {string} text
 * @param {string} [head] a label before the first line; the following lines are indented by its width
 * @param {RegExp} [unbroken] matches phrases that are not split either
 * @returns {string}
 */
function paragraph(text, head = '', unbroken = undefined) {
  const width = lineWidth();
  const margin = ' '.repeat(head.length);
  // Runs of spaces are collapsed, so that text from a server cannot imitate a separate line.
  const visible = escapeControlChars(withoutPasswords(text)).replace(/ +/g, ' ');
  const [first = '', ...words] =
    visible.match(new RegExp(`(?:${unbroken?.source ?? '\\S'})\\S*|\\S+`, 'g')) ?? [];
  const lines = [head + first];
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`;
    if ([...longer].length <= width) lines[lines.length - 1] = longer;
    else lines.push(margin + word);
  }
  return lines.join('\n');
}

/**
 * @param {number} count
 * @param {string} noun
 */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

module.exports = { counted, lineWidth, paragraph, visibleJson };
