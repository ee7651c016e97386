'use strict';

const { escapeControlChars } = require('../../lib/escape-control-chars');

const GAP = '  ';

/** @typedef {{text: string, paint?: (text: string) => string}} Cell */

/**
 * Aligns cells in columns. Each row stays one line, and no cell is cut.
 * @param {Cell[][]} rows of equal length, whose text may be untrusted
 * @returns {{lines: string[], width: number}} `width` is that of the longest line, without its colours
 */
function table(rows) {
  // Runs of spaces are collapsed, so that text from a server cannot imitate a separate column or line.
  const texts = rows.map((row) => row.map(({ text }) => escapeControlChars(text).trim().replace(/ +/g, ' ')));
  const widths = texts[0].map((_, column) => Math.max(...texts.map((row) => row[column].length)));

  const lines = rows.map((row, i) =>
    row
      .map(({ paint = String }, column) => {
        const text = texts[i][column];
        return paint(text) + ' '.repeat(widths[column] - text.length);
      })
      .join(GAP)
      .trimEnd()
  );
  return { lines, width: widths.reduce((sum, width) => sum + GAP.length + width) };
}

module.exports = { table };
