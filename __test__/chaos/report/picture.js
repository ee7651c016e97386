'use strict';

// Draws the README's picture, with one line for each client: its replies while the master hangs, and the writes that
// it loses in a planned failover.

const { BOLD, GREY, OTHER_COLOURS, OWN_COLOURS, bar, drawing, text } = require('../../../bench/report/svg');
const { median } = require('../summary');

/** @import { ClientName, Outcome, Row, Span } from '../types' */
/** @typedef {{client: ClientName, name: string, detail: string}} Shown */
/** @typedef {Shown & {hang: Outcome, rejected: number, planned: Outcome}} Line */

const [HANG, PLANNED] = ['stop', 'planned'];
/** @type {Span} */
const SPAN = { before: 2_000, after: 10_000, step: 250 };

/** @type {Shown[]} */
const SHOWN = [
  { client: 'native', name: 'this package', detail: 'with default options' },
  { client: 'ioredis', name: 'ioredis 5', detail: 'as in realtimedb-helpers' },
  { client: 'ioredis-failover', name: 'ioredis 5', detail: 'with failoverDetector' }
];

const WIDTH = 880;
const CURVE = { left: 190, width: 400, height: 56 };
const BAR = { left: 630, width: 170 };
const [TOP, LINE_HEIGHT] = [70, 84];
/** The axis ends at this multiple of the usual rate. The burst of replies after an outage would flatten all else. */
const HEADROOM = 1.5;
const TICK_MS = 2_000;

/** @param {string} id @param {ClientName} client @returns {boolean} whether the row must record its replies */
const isPictured = (id, client) => id === HANG && SHOWN.some((shown) => shown.client === client);

/** @param {number} value */
const count = (value) => Math.round(value).toLocaleString('en-US');

/** @param {number} ms since the fault */
const xOf = (ms) => CURVE.left + (CURVE.width * (ms + SPAN.before)) / (SPAN.before + SPAN.after);

/** @param {number} i @returns {number} where the curve of that line has its zero */
const baseOf = (i) => TOP + i * LINE_HEIGHT + CURVE.height;

/**
 * @param {Row[]} rows
 * @param {string} id
 * @param {ClientName} client
 * @param {(outcome: Outcome) => number | undefined} figure
 * @returns {Outcome} the run that has the median of this figure
 */
function medianRun(rows, id, client, figure) {
  const { outcomes = [] } = rows.find((row) => row.id === id && row.client === client) ?? {};
  const middle = median(outcomes.map(figure));
  const run = outcomes.find((outcome) => figure(outcome) === middle);
  if (!run) throw new Error(`the picture needs a result of the fault ${id} with the client ${client}`);
  return run;
}

/** @param {Outcome} outcome */
const rejectedIn = ({ failed }) => Object.values(failed).reduce((sum, each) => sum + each, 0);

/** @param {Outcome} outcome @param {number} rejected @returns {string} how the outage ended */
function describeOutage({ longestStall, unsettled }, rejected) {
  if (unsettled > 0) return 'no reply until the end of the run';
  const wait = `writes wait up to ${(Number(longestStall) / 1000).toFixed(1)} s`;
  return rejected === 0 ? wait : `${wait}; ${count(rejected)} are rejected`;
}

/**
 * @param {number[]} replies
 * @param {{base: number, usual: number, colour: string}} how
 */
function curve(replies, { base, usual, colour }) {
  const yOf = (/** @type {number} */ rate) =>
    (base - CURVE.height * Math.min(1, rate / (usual * HEADROOM))).toFixed(1);
  const steps = replies.map(
    (rate, i) => `V${yOf(rate)}H${xOf((i + 1) * SPAN.step - SPAN.before).toFixed(1)}`
  );
  return [
    `<path d="M${CURVE.left} ${base}${steps.join('')}V${base}Z" fill="${colour}"/>`,
    `<path d="M${CURVE.left} ${base}h${CURVE.width}" stroke="${GREY}"/>`,
    text(CURVE.left - 5, Number(yOf(usual)) + 4, count(usual), 'text-anchor="end" font-size="10"'),
    text(CURVE.left - 5, base + 3, '0', 'text-anchor="end" font-size="10"')
  ].join('');
}

/** @param {Line[]} lines */
function drawLines(lines) {
  const calm = lines.flatMap(({ hang }) => hang.replies?.slice(0, SPAN.before / SPAN.step));
  const usual = 100 * Math.round(Number(median(calm)) / 100);
  const scale = BAR.width / Math.max(1, ...lines.map(({ planned }) => planned.lost));

  return lines.map(({ client, name, detail, hang, rejected, planned }, i) => {
    const [colours, weight] = client === 'native' ? [OWN_COLOURS, BOLD] : [OTHER_COLOURS, ''];
    const base = baseOf(i);
    const label = `font-size="15" ${weight}`;
    return [
      text(10, base - 22, name, `font-size="15" ${BOLD}`),
      text(10, base - 6, detail),
      curve(hang.replies ?? [], { base, usual, colour: colours[0] }),
      text(xOf(0) + 6, base + 15, describeOutage(hang, rejected), `font-size="13" ${weight}`),
      bar(BAR.left, base - 14, {
        widths: [planned.lost * scale],
        colours,
        figure: count(planned.lost),
        label
      })
    ].join('');
  });
}

/** @param {number} bottom */
function timeAxis(bottom) {
  const times = Array.from({ length: SPAN.after / TICK_MS + 1 }, (_, i) => i * TICK_MS);
  return [
    `<path d="M${xOf(0)} ${TOP - 6}V${bottom - 12}" stroke="${GREY}" stroke-dasharray="3 3"/>`,
    ...times.map((ms) => text(xOf(ms), bottom, `${ms / 1000} s`, 'text-anchor="middle"'))
  ];
}

/** @param {Row[]} rows @returns {string[]} the lines below the picture */
function describeRuns(rows) {
  const runs = Math.min(...rows.map(({ outcomes }) => outcomes.length));
  const settings = rows[0].settings === 'documented' ? 'the documented settings' : "Redis' defaults";
  return [
    `Three apps write to a master with two replicas and three Sentinels, on ${settings} with down-after-milliseconds 1000.`,
    `Each curve and bar shows ${runs === 1 ? 'one run' : `the median of ${runs} runs`}. ` +
      'After an outage, the waiting writes get their replies at once, and that peak is cut off.'
  ];
}

/**
 * @param {Row[]} rows
 * @returns {string} SVG
 */
function picture(rows) {
  const lines = SHOWN.map((shown) => ({
    ...shown,
    hang: medianRun(rows, HANG, shown.client, ({ longestStall }) => longestStall),
    rejected: rejectedIn(medianRun(rows, HANG, shown.client, rejectedIn)),
    planned: medianRun(rows, PLANNED, shown.client, ({ lost }) => lost)
  }));
  const label = lines
    .map(
      ({ name, detail, hang, rejected, planned }) =>
        `${name}, ${detail}. When the master hangs: ${describeOutage(hang, rejected)}. ` +
        `Writes lost in a planned failover: ${count(planned.lost)}.`
    )
    .join(' ');

  const bottom = baseOf(lines.length - 1) + 38;
  const notes = describeRuns(rows.filter(({ id, client }) => isPictured(id, client)));
  return drawing({ width: WIDTH, height: bottom + 56, label }, [
    text(CURVE.left, 22, 'The master hangs at 0 s', `font-size="17" ${BOLD}`),
    text(CURVE.left, 42, 'Replies per second', 'font-size="13"'),
    text(BAR.left, 22, 'A planned failover', `font-size="17" ${BOLD}`),
    text(BAR.left, 42, 'Acknowledged writes that are lost', 'font-size="13"'),
    ...drawLines(lines),
    `<path d="M${BAR.left} ${TOP}V${baseOf(lines.length - 1)}" stroke="${GREY}"/>`,
    ...timeAxis(bottom),
    ...notes.map((note, i) => text(10, bottom + 30 + 16 * i, note, 'font-size="11"'))
  ]);
}

module.exports = { SPAN, isPictured, picture };
