'use strict';

// Runs each fault of the managed deployment once, with a name that moves soon.

const assert = require('node:assert/strict');
const { before, describe, it } = require('node:test');
const { missingPrerequisite } = require('../../scripts/servers/managed-deployment');
const { sectionOf } = require('../support/docs');
const { faultById } = require('./managed/faults');
const { judge, missedTargets } = require('./managed/judge');
const { measure } = require('./managed/measure');
const { paragraphsOf } = require('./managed/report');

const COMMON = { moveAfter: 1500, limit: 60_000, settings: 'quick' };
/** A read or a count that waited for this move would miss its target. */
const DEMOTED = { moveAfter: 7000 };
const CASES = [
  { id: 'managed-demoted', apps: ['native', 'original'], isSecure: false, ...DEMOTED },
  { id: 'managed-demoted-closing', apps: ['native-timeout'], isSecure: true, ...DEMOTED },
  { id: 'managed-demoted-silent', apps: ['native'], isSecure: false, ...DEMOTED },
  { id: 'managed-lagging', apps: ['native'], isSecure: false },
  { id: 'managed-cut-off', apps: ['native-timeout'], isSecure: true },
  { id: 'managed-hung', apps: ['native-timeout'], isSecure: true }
].map((each) => ({ ...COMMON, ...each }));

/** The row of docs/managed.md for the faults that have none of their own. */
const DOCUMENTED_AS = {
  'managed-demoted-silent': 'is demoted, and closes',
  'managed-lagging': 'is killed'
};

/** @returns {RegExp[]} the log lines that docs/managed.md gives for a fault */
function documentedLines({ id, title }) {
  const rows = sectionOf('docs/managed.md', 'A failover in the log').split('\n');
  const cell = rows.find((row) => row.startsWith(`| ${DOCUMENTED_AS[id] ?? title}`)).split('|')[2];
  return [...cell.matchAll(/`(.*?)`/g)].map(
    ([, line]) => new RegExp(line.replace('ADDRESS', '\\S+').replace(/[\d.]+ s\b/, '[\\d.]+ m?s'))
  );
}

describe('a managed Redis whose name moves', { skip: missingPrerequisite() }, () => {
  let rows;
  before(async () => {
    rows = await measure(CASES, { runs: 1 });
  });
  const rowOf = (id, app) => rows.find((row) => row.id === id && row.app === app);

  for (const { id, apps } of CASES) {
    const fault = faultById(id);
    it(`if the old primary ${fault.title}, the targets are met, and the app logs what the manual says`, () => {
      const { outcomes, missed } = rowOf(id, apps[0]);
      const [{ log, ...figures }] = outcomes;
      assert.deepEqual(missed, [], [...missed, JSON.stringify(figures), ...log].join('\n'));
      const longest = Math.max(figures.longestWrite, figures.longestCount);
      assert.ok(longest > COMMON.moveAfter / 2, 'the fault has stopped no write');
      for (const line of documentedLines(fault)) assert.match(log.join('\n'), line);
    });
  }

  it('a lagging replica loses writes, so the app has had a loss to report', () => {
    assert.ok(rowOf('managed-lagging', 'native').outcomes[0].lost > 0);
  });

  it('the table shows the writes that realtimedb-helpers fails', () => {
    const [table] = paragraphsOf(rows.filter(({ id }) => id === 'managed-demoted'));
    assert.match(table, /^\| is demoted \| 7 s \| this package \| 0 \| 0 \| 0( \| [\d.]+ s){3} \|$/m);
    assert.match(table, /^\| {2}\| {2}\| realtimedb-helpers \| [1-9]\d* \| [1-9]\d* \| /m);
  });
});

it('a run with lost, repeated, failed and waiting calls misses each target', () => {
  const write = (id, issued, code, settled = issued + 1) => ({ kind: 'write', id, issued, code, settled });
  const entries = [
    write('not replicated', 5, ''),
    write('on the old primary', 25, ''),
    write('twice', 26, ''),
    write('refused', 11, 'READONLY'),
    { kind: 'read', id: '', issued: 12 }
  ];
  const stored = { items: new Map([['twice', 2]]), counter: 1 };
  const outcome = judge({ entries, log: [] }, stored, { promotedAt: 10, movedAt: 20 });
  assert.deepEqual([outcome.missing, outcome.lost, outcome.lostAfterPromotion], [3, 2, 1]);

  for (const fault of CASES.map(({ id }) => faultById(id)))
    assert.equal(missedTargets(fault, 'native-timeout', [outcome]).length, fault.targets.length, fault.id);
});
