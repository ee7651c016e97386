'use strict';

// `npm run order` runs many more seeds.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const createHelpers = require('../..');
const { isLongRun } = require('../support/long-tests');
const { conditionsOf, helpersOnIoredis, runRound } = require('./round');

const ALL_SEEDS = Array.from({ length: 200 }, (_, i) => i + 1);
/** The first seeds whose conditions match. */
const seedsWith = (count, matches) => ALL_SEEDS.filter((seed) => matches(conditionsOf(seed))).slice(0, count);

function checkSeeds(seeds, create) {
  for (const seed of seeds) {
    it(`seed ${seed}: ${JSON.stringify(conditionsOf(seed))}`, async () => {
      const { executed, difference } = await runRound(seed, create);
      assert.equal(difference, undefined);
      assert.ok(executed > 0);
    });
  }
}

// A server that becomes a replica closes the connections of blocked clients, and then no order is guaranteed.
const keepsConnections = ({ failover, faults }) => failover === 'none' && !faults.includes('READONLY');

describe('the commands that succeed look as if they had run in call order', { concurrency: 4 }, () => {
  checkSeeds(seedsWith(isLongRun ? 12 : 4, keepsConnections), createHelpers);
  for (const kind of ['planned', 'planned with min-replicas-to-write']) {
    const seeds = seedsWith(1, ({ failover }) => failover === kind);
    checkSeeds(seeds, createHelpers);
  }
});

describe('the oracle accepts ioredis', { concurrency: 2 }, () => {
  checkSeeds(seedsWith(2, keepsConnections), helpersOnIoredis);
});
