'use strict';

const { coloursFor } = require('../../cli/terminal/colours');
const { paragraph } = require('../../cli/terminal/text');
const { escapeControlChars } = require('../../lib/escape-control-chars');
const { clientName, duration, number, table, title, unreplicatedNote } = require('./format');

/** @typedef {import('../run').Outcome} Outcome */

const HEAD = ['', 'acknowledged', 'lost', 'twice', 'rejected', 'unsettled', 'slowest', 'new master'];
const WIDTHS = [14, 13, 6, 7, 10, 10, 9, 11];

const LEGEND = [
  'acknowledged  writes that succeeded, as far as the app knows',
  'lost          acknowledged list items that are missing in Redis',
  'twice         list items that are in Redis twice',
  'rejected      writes that were rejected because they may have run',
  'unsettled     commands that never got a reply or an error',
  'slowest       the longest time that a write took',
  'new master    time from the fault to the first write on the new master'
];

/** @param {Outcome} outcome */
function rowsOf({ accounting, reads }) {
  const { apps, acknowledged, lost, twice, maybe, unsettled } = accounting;
  return [
    ...apps.map((app) => {
      const counts = [
        app.acknowledged,
        app.lost,
        app.twice,
        app.failed.ERR_REDIS_MAYBE_EXECUTED ?? 0,
        app.unsettled
      ];
      const first = app.firstWrite === null ? '-' : duration(app.firstWrite);
      return [title(app.name), ...counts.map(number), duration(app.longestStall), first];
    }),
    ['all', ...[acknowledged, lost, twice, maybe, unsettled + reads.unsettled].map(number), '', '']
  ];
}

/** @param {Outcome} outcome */
function notes({ accounting: { apps, lostUnreplicated }, counterError, crashed, failover, fault }) {
  const failures = apps.flatMap(({ name, failed }) =>
    Object.entries(failed).map(
      ([code, count]) =>
        `${title(name)}: ${number(count)} ${count === 1 ? 'command' : 'commands'} failed with ${code}`
    )
  );
  return [
    counterError === 0
      ? 'The call counters are exact.'
      : `The call counters are off by ${number(counterError)}.`,
    ...failures,
    ...(lostUnreplicated > 0
      ? [
          unreplicatedNote(lostUnreplicated),
          'Redis replication is asynchronous; see the option waitReplicas.'
        ]
      : []),
    ...(fault !== 'none' && !failover.masterChanged ? ['Sentinels did not elect another master.'] : []),
    ...crashed.flatMap(({ name, stderr }) => [`${title(name)} crashed:`, ...stderr.trim().split('\n')])
  ];
}

/** @param {Outcome} outcome */
function verdict({ ok, client, fault, reads, accounting: { acknowledged, lost, twice, unsettled } }) {
  const who = `${fault === 'none' ? '' : `With the fault "${fault}", `}${clientName(client)}`;
  const harm =
    lost === 0 ? 'None was lost or duplicated' : 'No replicated write was lost, none was duplicated';
  if (ok)
    return `${who} acknowledged ${number(acknowledged)} writes. ${harm}, and every command got a reply or an error.`;
  return `${who} lost ${number(lost)} writes, duplicated ${number(twice)}, and left ${number(unsettled + reads.unsettled)} commands without a reply.`;
}

/**
 * @param {Outcome} outcome
 * @param {NodeJS.WriteStream} stream
 */
function summary(outcome, stream) {
  const paint = coloursFor(stream);
  const [head, ...body] = table([HEAD, ...rowsOf(outcome)], WIDTHS);
  const lines = [
    '',
    paint.bold(`Writes, checked against ${escapeControlChars(outcome.failover.masterAfter)}`),
    '',
    paint.dim(head),
    ...body,
    '',
    ...notes(outcome).map((note) => paragraph(note)),
    '',
    ...LEGEND.map((line) => paint.dim(line)),
    '',
    paint[outcome.ok ? 'green' : 'red'](paragraph(verdict(outcome))),
    ''
  ];
  stream.write(lines.join('\n'));
}

module.exports = { summary };
