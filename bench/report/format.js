'use strict';

const { ORIGINAL, OWN } = require('../clients');

/** @import { Samples } from '../stats' */
/** @import { Row } from '../types' */

/** The caption of a table whose clients run without the heap of an app. */
const EMPTY_PROCESS = 'Each client runs in an empty process.';

/** @param {number} value operations per second */
function rate(value) {
  if (!Number.isFinite(value)) return '-';
  return value < 1000 ? value.toFixed(0) : `${(value / 1000).toFixed(value < 100_000 ? 1 : 0)} k`;
}

/** @param {number} value a time of any unit, or a ratio */
function decimal(value) {
  if (!Number.isFinite(value)) return '-';
  return value >= 100 ? value.toFixed(0) : value.toFixed(value >= 10 ? 1 : 2);
}

/** Two digits, because ratios differ by more than that between runs. @param {number} value */
const times = (value) =>
  Number.isFinite(value) ? `${value.toFixed(value >= 10 ? 0 : value >= 1 ? 1 : 2)}x` : '-';

/** @param {Samples} seen @param {string} id @param {Record<string, string>} headings by measure @returns {Row} */
const cells = (seen, id, headings) =>
  Object.entries(headings).map(([what, heading]) => [
    heading,
    (what === 'opsPerSecond' ? rate : decimal)(seen.of(id, what))
  ]);

/**
 * Each figure of this package, followed by that of another contender.
 * @param {Samples} seen
 * @param {Record<string, string>} headings
 */
function pairs(seen, headings, other = ORIGINAL, name = 'realtimedb-helpers') {
  const theirs = cells(seen, other, headings);
  return cells(seen, OWN, headings).flatMap((own, i) => [own, [`${own[0]}, ${name}`, theirs[i][1]]]);
}

/** Headings and rows, of equal width; the first column to the left, numbers to the right. @param {Row[]} rows */
function aligned(rows) {
  const lines = [rows[0].map(([heading]) => heading), ...rows.map((row) => row.map(([, text]) => text))];
  const widths = lines[0].map((_, i) => Math.max(4, ...lines.map((line) => line[i].length)));
  return lines.map((line) => line.map((text, i) => (i ? text.padStart(widths[i]) : text.padEnd(widths[i]))));
}

/** @param {string} title @param {Row[]} rows */
const terminalTable = (title, rows) =>
  [`\n${title}`, ...aligned(rows).map((line) => line.join('  '))].join('\n  ');

/** @param {Row[]} rows */
function markdownTable(rows) {
  const [headings, ...lines] = aligned(rows);
  const rule = headings.map(({ length }, i) => (i ? ':' : '').padStart(length, '-'));
  return [headings, rule, ...lines].map((line) => `| ${line.join(' | ')} |`).join('\n');
}

module.exports = { EMPTY_PROCESS, cells, decimal, markdownTable, pairs, rate, terminalTable, times };
