'use strict';

// The host of a virtual machine may steal CPU time, often after a period of full load. That affects busy clients more
// than others, so such rounds are followed by a pause or repeated.

const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { quantile } = require('./stats');

/** The index of the "steal" column in proc(5). */
const STEAL = 7;
/** The steal percentage above which a round is followed by a pause. */
const REST_ABOVE = 4;
/** The steal percentage above which a round is repeated. */
const REPEAT_ABOVE = 15;
const LONGEST_REST_MS = 10_000;
/** The time limit for all pauses and repetitions of one run. */
const MAX_EXTRA_MS = 20_000;

/** The steal percentage of each counted round. @type {number[]} */
const withheld = [];
let repeated = 0;
let spent = 0;

/**
 * @returns {{all: number, steal: number}} of all processors, in ticks; of machines that do not say so,
 * nothing
 */
function ticks() {
  if (process.platform !== 'linux') return { all: 0, steal: 0 };
  const [line] = fs.readFileSync('/proc/stat', 'latin1').split('\n', 1);
  // The last two columns are contained in the first two.
  const columns = line.trim().split(/\s+/).slice(1, 9).map(Number);
  return { all: columns.reduce((sum, each) => sum + each, 0), steal: columns[STEAL] ?? 0 };
}

/**
 * Measures one round, and pauses if the host stole CPU time.
 * @template T
 * @param {() => Promise<T>} measure
 * @param {boolean} mayRepeat
 * @returns {Promise<T | undefined>} undefined: it does not count, and is to be measured again
 */
async function measureRound(measure, mayRepeat) {
  const before = ticks();
  const begin = performance.now();
  const measured = await measure();
  const took = performance.now() - begin;
  const after = ticks();
  const percentage = (100 * (after.steal - before.steal)) / Math.max(1, after.all - before.all);
  if (percentage > REST_ABOVE && spent < MAX_EXTRA_MS) {
    const rest = Math.min(took, LONGEST_REST_MS);
    spent += rest;
    await sleep(rest);
    if (percentage > REPEAT_ABOVE && mayRepeat) {
      repeated++;
      spent += took;
      return undefined;
    }
  }
  withheld.push(percentage);
  return measured;
}

/** The median and maximum steal percentage of the counted rounds. */
function reportHost() {
  if (withheld.length === 0) return { withheld: 0, most: 0, repeated };
  return {
    withheld: Math.round(quantile(withheld, 0.5)),
    most: Math.round(Math.max(...withheld)),
    repeated
  };
}

module.exports = { measureRound, reportHost };
