'use strict';

// A few deployments of `npm run verdicts`. Half of them survive.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { planOf, runRound } = require('../verdicts/round');
const { longOnly } = require('../support/long-tests');

const SEEDS = [15, 119, ...longOnly(16, 116, 126, 164)];
const skip = process.platform !== 'linux' && 'needs the loopback addresses of Linux';

describe("doctor's verdict on a random deployment is what an app gets", { concurrency: 4, skip }, () => {
  for (const seed of SEEDS) {
    it(`seed ${seed}`, async () => {
      const plan = planOf(seed);
      const { verdict, truth, findings } = await runRound(plan);
      assert.equal(verdict, truth, [JSON.stringify(plan), ...findings].join('\n'));
    });
  }
});
