'use strict';

const { paragraph } = require('../../cli/terminal/text');
const { escapeControlChars } = require('../../lib/escape-control-chars');
const { DOWN_AFTER_MS } = require('../deployment');
const { clientName, duration, number, painterFor, table, title } = require('./format');

/** @typedef {import('../run').Outcome} Outcome */

const HEAD = ['', 'acknowledged', 'lost', 'twice', 'unsettled', 'longest write', 'new master'];
const WIDTHS = [15, 13, 6, 7, 11, 15, 12];

const LEGEND = [
  'acknowledged  writes that succeeded, as far as the app knows',
  'lost          acknowledged list items that are missing in Redis',
  'twice         list items that are in Redis twice',
  'unsettled     commands that never got a reply or an error',
  'new master    time from the fault to the first write on the new master'
];

/** @param {Outcome} outcome */
function rowsOf({ accounting, reads }) {
  const { apps, acknowledged, lost, twice } = accounting;
  const total = { acknowledged, lost, twice, unsettled: accounting.unsettled + reads.unsettled };
  const counts = (/** @type {typeof total} */ { acknowledged, lost, twice, unsettled }) =>
    [acknowledged, lost, twice, unsettled].map(number);
  return [
    ...apps.map((app) => {
      const first = app.firstWrite === null ? '-' : duration(app.firstWrite);
      return [title(app.name), ...counts(app), duration(app.longestStall), first];
    }),
    ['all', ...counts(total), '', '']
  ];
}

/** @param {Outcome} outcome */
function notes({ accounting: { apps }, counterError, crashed, failover, fault }) {
  const failures = apps.flatMap(({ name, failed }) =>
    Object.entries(failed).map(
      ([code, count]) => `${title(name)}: ${number(count)} calls failed with ${code}`
    )
  );
  const early = apps.filter(({ lostAt }) => fault !== 'failover' && lostAt && lostAt.to < DOWN_AFTER_MS);
  return [
    counterError === 0
      ? 'The call counters are exact.'
      : `The call counters are off by ${number(counterError)}.`,
    ...failures,
    ...early.map(
      ({ name, lost }) =>
        `${title(name)}: the ${number(lost)} lost writes were acknowledged by the failed master and never ` +
        'replicated. Redis replication is asynchronous; see the option waitReplicas.'
    ),
    ...(fault !== 'none' && !failover.masterChanged ? ['Sentinels did not elect another master.'] : []),
    ...crashed.flatMap(({ name, stderr }) => [`${title(name)} crashed:`, ...stderr.trim().split('\n')])
  ];
}

/** @param {Outcome} outcome */
function verdict({ ok, client, fault, reads, accounting: { acknowledged, lost, twice, unsettled } }) {
  const who = `${fault === 'none' ? '' : `With the fault "${fault}", `}${clientName(client)}`;
  if (ok)
    return `${who} acknowledged ${number(acknowledged)} writes. None was lost or duplicated, and every command got a reply.`;
  return `${who} lost ${number(lost)} writes, duplicated ${number(twice)}, and left ${number(unsettled + reads.unsettled)} commands without a reply.`;
}

/**
 * @param {Outcome} outcome
 * @param {NodeJS.WriteStream} stream
 */
function summary(outcome, stream) {
  const paint = painterFor(stream);
  const [head, ...body] = table([HEAD, ...rowsOf(outcome)], WIDTHS);
  const lines = [
    '',
    paint('bold', `Writes, checked against ${escapeControlChars(outcome.failover.masterAfter)}`),
    '',
    paint('dim', head),
    ...body,
    '',
    ...notes(outcome).map((note) => paragraph(note)),
    '',
    ...LEGEND.map((line) => paint('dim', line)),
    '',
    paint(outcome.ok ? 'green' : 'red', paragraph(verdict(outcome))),
    ''
  ];
  stream.write(lines.join('\n'));
}

module.exports = { summary };
