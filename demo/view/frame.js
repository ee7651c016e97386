'use strict';

const { escapeControlChars } = require('../../lib/escape-control-chars');
const { clientName, milliseconds, number, table, title } = require('./format');

/** @typedef {import('../run').Picture} Picture */
/** @typedef {import('../run').Step} Step */

const HEAD = ['', 'calls/s', 'helper calls/s', 'p50 ms', 'p99 ms', 'max ms', 'waiting'];
const WIDTHS = [16, 9, 16, 9, 9, 9, 9];
/** @type {Record<Step['source'], 'red' | 'dim' | 'green'>} */
const STYLES = { fault: 'red', sentinel: 'dim', node: 'green' };

/** @param {import('../run').Report[]} reports of the last second */
function cellsOf(reports) {
  const sorted = reports.flatMap(({ latencies }) => latencies).sort((a, b) => a - b);
  const sum = (/** @type {'phoneCalls' | 'waiting'} */ what) =>
    number(reports.reduce((total, report) => total + report[what], 0));
  const at = (/** @type {number} */ share) =>
    milliseconds(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0);
  return [sum('phoneCalls'), number(sorted.length), at(0.5), at(0.99), at(1), sum('waiting')];
}

/** @param {Step} step */
const stepLine = ({ ms, text }) => `${String(ms).padStart(7)}  ${escapeControlChars(text)}`;

/**
 * @param {Picture} picture
 * @param {import('../../cli/terminal/colours').Colours} paint
 * @returns {string[]}
 */
function frame({ client, elapsed, seconds, master, state, apps, steps }, paint) {
  const rows = [HEAD, ...apps.map((app) => [title(app.name), ...cellsOf([app])]), ['all', ...cellsOf(apps)]];
  const [head, ...body] = table(rows, WIDTHS);
  const progress = `${Math.min(elapsed, seconds).toFixed(0)} of ${seconds} s`;
  const lines = [
    `${paint.bold(`jambonz on ${clientName(client)}`)}   ${progress}`,
    `master ${paint.bold(escapeControlChars(master))}   ${escapeControlChars(state)}`,
    '',
    paint.dim(head),
    ...body
  ];
  if (steps.length === 0) return lines;
  const story = steps.map((step) => paint[STYLES[step.source]](stepLine(step)));
  return [...lines, '', paint.dim('     ms  since the fault'), ...story];
}

/** @param {Picture} picture */
function plainLine({ elapsed, master, state, apps }) {
  const [calls, helperCalls, p50, p99, max, waiting] = cellsOf(apps);
  return (
    `${elapsed.toFixed(0).padStart(4)} s  master ${escapeControlChars(master)}  ${escapeControlChars(state)}  ${calls} calls/s  ` +
    `${helperCalls} helper calls/s  p50 ${p50} p99 ${p99} max ${max} ms  ${waiting} waiting`
  );
}

module.exports = { cellsOf, frame, plainLine, stepLine };
