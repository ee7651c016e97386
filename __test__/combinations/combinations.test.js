// test: alone
'use strict';

// `npm run combinations` tries more seeds and sizes of sets.

const assert = require('node:assert/strict');
const { after, before, describe, it } = require('node:test');
const { ACCEPTED, IGNORED } = require('../../lib/options/table');
const { isLongRun, unlessLongRun } = require('../support/long-tests');
const { FEATURES, IRRELEVANT } = require('./features');
const { startPool } = require('./pool');
const { PROGRAMS } = require('./programs');
const { areCompatible, featuresFor, findFailure, reduce, setsFor } = require('./sets');

/** Larger sets cover all pairs in fewer runs. In smaller ones, a feature is less likely to hide the fault of a pair. */
const CHOICE = { seed: 1, size: isLongRun ? 16 : 32 };

describe('the sets of features', () => {
  it('have every option that is not listed as irrelevant', () => {
    const used = new Set(Object.values(FEATURES).flatMap(({ options }) => Object.keys(options?.({}) ?? {})));
    const effective = ACCEPTED.map(([name]) => name).filter((name) => !(name in IGNORED));
    assert.deepEqual(
      new Set(IRRELEVANT.keys()),
      new Set(effective.filter((name) => !used.has(name))),
      'each option must be either in FEATURES or in IRRELEVANT of features.js'
    );
  });

  it('have every pair for every program', () => {
    for (const program of Object.keys(PROGRAMS)) {
      const [features, sets] = [featuresFor(program), setsFor(program, CHOICE)];
      for (const name of Object.keys(PROGRAMS[program].except ?? {})) assert.ok(name in FEATURES, name);
      for (const one of features) {
        for (const other of features) {
          const meet = sets.some((set) => set.includes(one) && set.includes(other));
          assert.equal(meet, areCompatible(one, other), `${program} with ${one} and ${other}`);
        }
      }
    }
  });

  it('are reduced to the features that cause a failure', async () => {
    const features = Object.keys(FEATURES);
    for (const cause of [[], ['tracking'], ['sentinels', 'db', 'pendingBlpop']]) {
      const run = async (set) => (cause.every((name) => set.includes(name)) ? 'wrong' : undefined);
      assert.deepEqual((await reduce({ features, failure: 'wrong' }, run)).features, cause);
    }
  });
});

describe('no set of features changes the result of a program', { concurrency: true }, () => {
  let pool;
  before(async () => {
    pool = await startPool({ parallel: 10 });
  });
  after(() => pool.stop());

  for (const [program, { rule, isSlow, unless }] of Object.entries(PROGRAMS)) {
    it(`${program}: ${rule}`, { skip: isSlow && unlessLongRun }, async (t) => {
      const reason = await unless?.();
      if (reason) return t.skip(reason);
      const failure = await findFailure(program, setsFor(program, CHOICE), pool.run, CHOICE.seed);
      if (failure !== undefined) assert.fail(failure);
    });
  }
});
