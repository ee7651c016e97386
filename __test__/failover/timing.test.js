'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { timeUntilBestStart } = require('../../cli/failover/timing');

it('starts a failover 0.7 s after a Sentinel has received INFO from all replicas', () => {
  /** @type {[number[], number][]} */
  const cases = [
    [[700], 0],
    [[790, 770], 0],
    [[100, 60], 600],
    [[801], 9899],
    [[9990, 20], 680],
    [[2000, 5000], Infinity],
    [[], Infinity]
  ];
  for (const [ages, left] of cases) assert.equal(timeUntilBestStart(ages), left, ages.join());
});
