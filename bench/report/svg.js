'use strict';

// SVG elements for the benchmark's charts.

/** These colours are readable on white and on black, and highlight this package. */
const GREY = '#7d8590';
const OWN_COLOURS = ['#e8590c', '#f4a574'];
const OTHER_COLOURS = ['#4c8eda', '#a3c4ea'];

/** @param {string} text */
const escaped = (text) => text.replace(/&/g, '&amp;').replace(/</g, '&lt;').replace(/>/g, '&gt;');

/**
 * @param {number} x
 * @param {number} y
 * @param {string} content
 * @param {string} [attributes]
 */
const text = (x, y, content, attributes = '') =>
  `<text x="${x}" y="${y}" ${attributes}>${escaped(content)}</text>`;

/**
 * @param {{width: number, height: number, label: string}} frame `label` is read aloud in place of the drawing
 * @param {string[]} content
 */
function drawing({ width, height, label }, content) {
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}"
 role="img" aria-label="${escaped(label)}" font-family="system-ui, sans-serif" font-size="12" fill="${GREY}">
${content.join('\n')}
</svg>
`;
}

module.exports = { OTHER_COLOURS, OWN_COLOURS, drawing, text };
