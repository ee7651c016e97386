'use strict';

const { readArguments, refuse } = require('../scripts/lib');
const { latestOf } = require('../scripts/other-node');
const { HISTORY } = require('./history');

/** What jambonz runs. */
const NODE = '24';

const USAGE = `usage: npm run bench -- [options]

  --quick          fewer cases and rounds, a minute or two
  --only REGEX     only cases, helpers and sections whose id matches (see below)
  --clients A,B    only these clients (ids as printed in the tables)
  --rounds N       rounds per case, 3 unless told; two more for what a call costs
  --slice MS       length of one slice, 250 unless told (120 with --quick)
  --node LINE      measure with this line of Node.js, 24 unless told, which is installed where needed
  --growth         how cost grows, and nothing else: with commands in flight, size of values, number of clients
  --check          exit 1 if a ratio lost more than 20 % against the recorded ones
  --history FILE   those ratios, and where a full run adds its own (docs/performance/history.json)
  --write          write docs/performance also after a partial run

A full run writes docs/performance by itself; one with --quick, --only or --clients does not. One with --growth
writes docs/performance/growth.md only.
Ids look like call@200-60k, get64@100, get64-tls@100, background, updateCallStatus@50, listCalls, listCalls-rtt, memory-in-flight,
loading, observers, growth-clients, extreme-clients.`;

/**
 * @param {string | undefined} text
 * @param {number} otherwise
 */
function positive(text, otherwise) {
  if (text === undefined) return otherwise;
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) refuse(USAGE, `not a positive whole number: ${text}`);
  return value;
}

/** @param {string} line such as 24 */
function versionOf(line) {
  const version = latestOf(line);
  return version ?? refuse(USAGE, `no line of Node.js that it can install: ${line}`);
}

function readFlags() {
  const { values } = readArguments(USAGE, {
    options: {
      quick: { type: 'boolean', default: false },
      only: { type: 'string' },
      clients: { type: 'string' },
      rounds: { type: 'string' },
      slice: { type: 'string' },
      node: { type: 'string', default: NODE },
      growth: { type: 'boolean', default: false },
      history: { type: 'string', default: HISTORY },
      check: { type: 'boolean', default: false },
      write: { type: 'boolean', default: false }
    }
  });
  const quick = Boolean(values.quick);
  const partial = quick || values.only !== undefined || values.clients !== undefined;
  return {
    quick,
    only: values.only === undefined ? null : new RegExp(values.only),
    clients: values.clients === undefined ? null : values.clients.split(','),
    rounds: positive(values.rounds, 3),
    slice: positive(values.slice, quick ? 120 : 250),
    node: versionOf(values.node),
    growth: Boolean(values.growth),
    history: values.history,
    check: Boolean(values.check),
    write: Boolean(values.write) || !partial
  };
}

module.exports = { readFlags };
