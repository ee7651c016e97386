'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { timeUntilBestStart } = require('../../cli/failover/timing');

it('the best moment is when a Sentinel has asked all replicas 0.7 s ago', () => {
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
