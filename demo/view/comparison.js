'use strict';

const { coloursFor } = require('../../cli/terminal/colours');
const { clientName, duration, number, table, unreplicatedNote } = require('./format');
const { cellsOf } = require('./frame');

/** @typedef {import('../run').Outcome} Outcome */

const SECONDS = [6, 14, 10, 21, 10];
const ROWS = [27, 23, 29];
const CLIENTS = ['native', 'rdh'].map(clientName);

/** @returns {string[]} */
const heading = () => [
  '',
  table([['', ...CLIENTS]], [6, 24, 31])[0],
  table([['second', 'replies', 'waiting', 'replies', 'waiting']], SECONDS)[0]
];

/** @param {number} second @param {import('../run').Picture[]} pictures of both clients @returns {string} its answers, and what waits */
function secondLine(second, pictures) {
  const cells = pictures.flatMap(({ apps }) => {
    const [, answers, , , , waiting] = cellsOf(apps);
    return [answers, waiting];
  });
  return table([[String(second).padStart(6), ...cells]], SECONDS)[0];
}

/** @param {Outcome} outcome @returns {string} how long after the fault all apps wrote to the new master */
function resumed({ accounting: { apps } }) {
  const first = apps.map(({ firstWrite }) => firstWrite ?? Number.POSITIVE_INFINITY);
  return first.every(Number.isFinite) ? duration(Math.max(...first)) : 'not in this run';
}

/**
 * @param {Outcome[]} outcomes of both clients
 * @param {NodeJS.WriteStream} stream
 */
function comparison(outcomes, stream) {
  const paint = coloursFor(stream);
  /** @type {[string, (outcome: Outcome) => string][]} */
  const questions = [
    ['on the new master after', resumed],
    ['commands without a reply', ({ accounting, reads }) => number(accounting.unsettled + reads.unsettled)],
    ['acknowledged writes lost', ({ accounting }) => number(accounting.lost)],
    ['executed twice', ({ accounting }) => number(accounting.twice)],
    ['rejected, but may have run', ({ accounting }) => number(accounting.maybe)],
    ['call counters off by', ({ counterError }) => number(counterError)]
  ];
  const rows = questions.map(([text, answer]) => [text, ...outcomes.map(answer)]);
  const [head, first, ...rest] = table([['', ...CLIENTS], ...rows], ROWS);
  const notes = outcomes.flatMap(({ client, accounting: { lostUnreplicated } }) =>
    lostUnreplicated > 0 ? ['', `Lost with ${clientName(client)}:`, unreplicatedNote(lostUnreplicated)] : []
  );
  stream.write(['', paint.dim(head), paint.bold(first), ...rest, ...notes, ''].join('\n'));
}

module.exports = { comparison, heading, secondLine };
