'use strict';

// Formats the results of the managed deployment for the terminal and for docs/failover.

const { writeSection } = require('../../../scripts/generate/published-figures');
const { PAGE, count, describeCells, describeMachine, versionOf } = require('../report/page');
const { drawTable } = require('../report/terminal');
const { median } = require('../summary');
const { APPS } = require('./apps');
const { faultById } = require('./faults');

/** @import { Outcome, Row } from './types' */

/** @param {number} ms */
const duration = (ms) => (ms === Infinity ? 'no reply' : `${(ms / 1000).toFixed(1)} s`);

/** @type {Array<[title: string, figure: Exclude<keyof Outcome, 'log' | 'hasResumed'>, format: typeof count]>} */
const COLUMNS = [
  ['failed writes', 'failedWrites', count],
  ['lost items', 'missing', count],
  ['final counter', 'counter', count],
  ['longest write', 'longestWrite', duration],
  ['longest read', 'longestRead', duration],
  ['longest `incrKey`', 'longestCount', duration]
];
const TITLES = ['the name moves after', 'app', ...COLUMNS.map(([title]) => title)];

/**
 * A counter can be wrong in both directions.
 * @param {number[]} values
 * @param {(value: number) => string} format
 */
function medianAndWorst(values, format) {
  const furthest = values.reduce((a, b) => (Math.abs(b) > Math.abs(a) ? b : a));
  const [middle, worst] = [median(values) ?? Infinity, furthest].map(format);
  return middle === worst ? middle : `${middle} (${worst})`;
}

/** @param {Row} row @returns {string[]} */
const figuresOf = ({ outcomes }) =>
  COLUMNS.map(([, figure, format]) =>
    medianAndWorst(
      outcomes.map((outcome) => outcome[figure]),
      format
    )
  );

/** @param {Row} row */
const moveOf = ({ moveAfter }) => `${moveAfter / 1000} s`;

/** @param {Row} row */
const describe = (row) =>
  `${APPS[row.app].title}, if the old primary ${faultById(row.id).title}, and the name moves after ${moveOf(row)}`;

/** @param {Row} row @returns {string[]} */
const logLines = (row) => [
  `${describe(row)}:`,
  ...row.outcomes.flatMap(({ log }) => log.map((line) => `    ${line}`))
];

/** @param {Row[]} rows */
function terminalTable(rows) {
  const verdict = (/** @type {Row} */ { app, missed }) => {
    if (app === 'original') return '-';
    return missed.length === 0 ? 'yes' : `no: ${missed.join('; ')}`;
  };
  return drawTable([
    ['fault', ...TITLES, 'target met'],
    ...rows.map((row) => [row.id, moveOf(row), row.app, ...figuresOf(row), verdict(row)])
  ]);
}

/** @param {Row[]} rows @returns {string[]} the table, and a note for each missed target */
function paragraphsOf(rows) {
  const lines = [
    ['the old primary', ...TITLES],
    ['---', '---:', '---', ...COLUMNS.map(() => '---:')],
    ...rows.map((row, i) => {
      const isSameFault = row.id === rows[i - 1]?.id;
      return [
        isSameFault ? '' : faultById(row.id).title,
        isSameFault && row.moveAfter === rows[i - 1].moveAfter ? '' : moveOf(row),
        APPS[row.app].title,
        ...figuresOf(row)
      ];
    })
  ];
  return [
    lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n'),
    ...rows.flatMap((row) =>
      row.missed.map((text) => `Note on ${describe(row)}: The app missed the target "${text}".`)
    )
  ];
}

/** @param {Row[]} rows @param {import('../types').Server} server */
function writePage(rows, server) {
  const method =
    `${describeMachine('managed', server)}, realtimedb-helpers ${versionOf(APPS.original.library)}. ` +
    describeCells(rows[0].outcomes.length, ', and the worst value follows in parentheses if it differs');
  writeSection(PAGE, 'managed', [method, ...paragraphsOf(rows)]);
}

module.exports = { logLines, paragraphsOf, terminalTable, writePage };
