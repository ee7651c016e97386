'use strict';

// Horizontal bars with their figures, a panel for each case. Each panel has a scale of its own.

const { BOLD, OTHER_COLOURS, OWN_COLOURS, bar, drawing, text } = require('./svg');
const { CLIENTS, OWN } = require('../clients');
const { decimal, rate } = require('./format');

/** @typedef {{id: string, title: string, seen: import('../stats').Samples}} Measured */
/** @typedef {{title: string, format: typeof rate, parts: (of: (measure: string) => number) => number[]}} Chart */

const SHOWN = /^(?:get64.*|hgetall@100|get200k@10|get1m@10)$/;
const WIDTH = { panel: 480, label: 168, bar: 220 };
const STEP = 21;

/** @type {Record<string, Chart>} */
const CHARTS = {
  'throughput.svg': {
    title: 'Operations per second (longer is better)',
    format: rate,
    parts: (of) => [of('opsPerSecond')]
  },
  'cpu.svg': {
    title: 'Microseconds of CPU for one operation: main thread + other threads (shorter is better)',
    format: decimal,
    parts: (of) => [of('mainCpu'), Math.max(0, of('processCpu') - of('mainCpu'))]
  }
};

/** @param {Measured} measured @param {Chart} chart @param {number} left @param {number} top */
function panel({ title, seen }, { parts, format }, left, top) {
  const all = CLIENTS.map(({ id, label }) => ({ id, label, values: parts((what) => seen.of(id, what)) }));
  const bars = all.filter(({ values }) => values.every(Number.isFinite));
  const scale = WIDTH.bar / Math.max(...bars.map(({ values }) => values.reduce((sum, one) => sum + one)));
  const drawn = bars.flatMap(({ id, label, values }, row) => {
    const [colours, weight] = id === OWN ? [OWN_COLOURS, BOLD] : [OTHER_COLOURS, ''];
    const y = top + (row + 1) * STEP;
    const x = left + WIDTH.label;
    const name = text(x - 8, y, label.replace('@jambonz/', ''), `text-anchor="end" ${weight}`);
    const widths = values.map((value) => value * scale);
    return [name, bar(x, y, { widths, colours, figure: values.map(format).join(' + '), label: weight })];
  });
  return text(left, top, title, BOLD) + drawn.join('');
}

/** @param {import('../run').Run} run @param {Measured[]} measured */
function charts(run, measured) {
  const shown = measured.filter(({ id }) => SHOWN.test(id));
  if (shown.length === 0) return;
  const topOf = (/** @type {number} */ i) => 54 + Math.floor(i / 2) * (CLIENTS.length + 2) * STEP;
  for (const [file, chart] of Object.entries(CHARTS)) {
    const panels = shown.map((one, i) => panel(one, chart, 10 + (i % 2) * WIDTH.panel, topOf(i)));
    const frame = { width: 2 * WIDTH.panel + 10, height: topOf(shown.length + 1), label: chart.title };
    run.charts[file] = drawing(frame, [text(10, 18, chart.title, `font-size="15" ${BOLD}`), ...panels]);
    run.page.push(`![${chart.title}](${file})`);
  }
}

module.exports = { charts };
