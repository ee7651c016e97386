'use strict';

// SVG elements for the benchmark's charts, and for the picture of `npm run chaos`.

/** These colours are readable on white and on black, and highlight this package. */
const GREY = '#7d8590';
const OWN_COLOURS = ['#e8590c', '#f4a574'];
const OTHER_COLOURS = ['#4c8eda', '#a3c4ea'];
const BOLD = 'font-weight="bold"';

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
 * A horizontal bar of one or more parts, followed by its figure.
 * @param {number} left
 * @param {number} y the baseline of the figure
 * @param {{widths: number[], colours: string[], figure: string, label: string}} bar `label` has the figure's attributes
 */
function bar(left, y, { widths, colours, figure, label }) {
  let x = left;
  const boxes = widths.map(Math.round).map((width, i) => {
    x += width;
    return `<rect x="${x - width}" y="${y - 12}" width="${width}" height="15" fill="${colours[i]}"/>`;
  });
  return boxes.join('') + text(x + 6, y, figure, label);
}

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

module.exports = { BOLD, GREY, OTHER_COLOURS, OWN_COLOURS, bar, drawing, text };
