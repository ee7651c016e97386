'use strict';

// `npm run demotion` runs many more seeds.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { helpersOf, ours, rdh } = require('../support/implementations');
const { isLongRun } = require('../support/long-tests');
const { possibleCalls } = require('./calls');
const { conditionsOf, runRound } = require('./round');

const SEEDS = Array.from({ length: isLongRun ? 18 : 9 }, (_, i) => i + 1);

it('the random calls include every helper', () => {
  const called = new Set(possibleCalls(() => 0, 0).map(({ helper }) => helper));
  assert.deepEqual(called, new Set(helpersOf(ours)));
});

describe('through a demotion', { concurrency: 10 }, () => {
  for (const seed of SEEDS) {
    const conditions = conditionsOf(seed);
    it(`the helpers' results are right with seed ${seed}: ${JSON.stringify(conditions)}`, async () => {
      const { faults, overtakingReads } = await runRound(seed, ours);
      assert.deepEqual(faults, []);
      if (conditions.move !== 'early') assert.ok(overtakingReads > 0);
    });
  }

  it('the check finds the transactions that realtimedb-helpers fails', async () => {
    // Its `monitorSet` cannot be stopped.
    const { faults } = await runRound(9, (...args) => ({ ...rdh(...args), monitorSet: () => () => {} }));
    assert.match(faults.join('\n'), /^(?:updateCallStatus|deleteCall|incrKey)\(.* failed: /m);
  });
});
