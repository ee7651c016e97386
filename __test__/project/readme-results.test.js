'use strict';

// The chaos test writes the README's tables of results, and the page on failovers explains its columns.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { ORIGINAL, OWN } = require('../../bench/clients');
const { TYPICAL, summary } = require('../../bench/sections/calls');
const { headline, readmeSection } = require('../chaos/report/page');
const { sectionOf, textOf } = require('../support/docs');

const RESULTS = textOf('README.md').split('<!-- chaos:begin -->')[1].split('<!-- bench:begin -->')[0];

/** @param {string} text @returns {string[]} the columns of its table that have figures */
const columnsOf = (text) => /^\| fault \| client \| (.+) \|$/m.exec(text)[1].split(' | ');

/** @param {number[]} duplicates the number in each run */
function sectionWith(duplicates) {
  const outcome = { longestStall: 1000, unsettled: 0, lostSeconds: 0, failed: {} };
  const rows = [
    { id: 'kill', client: 'native', outcomes: duplicates.map((twice) => ({ ...outcome, twice })) }
  ];
  return readmeSection({ rows, failures: [], runs: duplicates.length }).join('\n\n');
}

it("the page on failovers explains each column of the README's results", () => {
  const explanation = sectionOf('docs/failover/README.md', 'Results by fault');
  for (const name of columnsOf(RESULTS)) assert.ok(explanation.includes(`\n| ${name} | The `), name);
});

/** @returns {object[]} the rows of the README's results, each as one run with the published figures */
function publishedRows() {
  const clients = ['native', 'ioredis', 'ioredis-failover'];
  const lines = RESULTS.match(/^\|.+/gm).slice(2);
  return ['kill', 'stop', 'planned'].flatMap((id) =>
    clients.map((client) => {
      const figures = lines.shift().replaceAll(',', '').split('|').slice(3);
      const [wait, lostSeconds, rejected] = figures.map(Number.parseFloat);
      const unsettled = Number(figures[0].includes('no reply'));
      const outcome = { longestStall: wait * 1000, unsettled, lostSeconds, failed: { rejected } };
      return { id, client, outcomes: [outcome] };
    })
  );
}

it("the table of the README's first screen has the figures of its results", () => {
  const [, table] = /<!-- headline:begin -->(.+)<!-- headline:end -->/s.exec(textOf('README.md'));
  assert.equal(table.trim(), headline(publishedRows()));
});

it("new results keep the README's three columns, and mention duplicates only if a run had any", () => {
  const explained = ['longest write', 'seconds of writes lost', 'rejected'];
  assert.deepEqual(columnsOf(sectionWith([0, 0, 0])), explained);
  assert.doesNotMatch(sectionWith([0, 0, 0]), /duplicated/);
  assert.deepEqual(columnsOf(sectionWith([0, 0, 1])), [...explained, 'duplicated']);
});

it("the README's sentence about phone calls gives the master's cost, whether it is higher or lower", () => {
  const costWith = (masterCpu) => {
    const costs = { [OWN]: { mainCpu: 1000, masterCpu }, [ORIGINAL]: { mainCpu: 1500, masterCpu: 800 } };
    return (id, what) => costs[id][what];
  };
  const sentenceFor = (...setups) => summary(TYPICAL, costWith(setups[0]), setups.map(costWith));
  assert.match(sentenceFor(936), /20 % of a core .+ 30 %\. .+ master 17 % more CPU time than with/);
  assert.match(sentenceFor(720), /master 10 % less CPU time than with/);
  assert.match(sentenceFor(801), /master as much CPU time as with/);
  assert.match(sentenceFor(864, 936, 900), /master 8 % to 17 % more CPU time than with/);
  assert.match(sentenceFor(720, 760), /master 5 % to 10 % less CPU time than with/);
  assert.match(sentenceFor(936, 720), /master between 10 % less and 17 % more CPU time than with/);
});
