'use strict';

// What `npm run order`, `npm run combinations` and `npm run verdicts` share.

const { refuse } = require('../../scripts/common/flags');
const { fail } = require('../../scripts/common/output');

const TEXT = /** @type {const} */ ({ type: 'string' });
/** For `readArguments`. */
const SEED_OPTIONS = { seeds: TEXT, first: TEXT, parallel: TEXT };

/**
 * Ends the script with its usage if the value is not an integer, or is too small.
 * @param {string} usage
 * @param {string} flag
 * @param {string | number} text
 */
function readInteger(usage, flag, text, least = 1) {
  const value = Number(text);
  return Number.isInteger(value) && value >= least
    ? value
    : refuse(usage, `${flag} must be an integer of at least ${least}, not "${text}"`);
}

/**
 * @param {string} usage
 * @param {{seeds?: string, first?: string, parallel?: string}} values from `readArguments`
 * @param {{seeds: number, parallel: number}} defaults
 * @returns {{seeds: number[], parallel: number}}
 */
function readSeeds(usage, values, defaults) {
  const length = readInteger(usage, '--seeds', values.seeds ?? defaults.seeds);
  const first = readInteger(usage, '--first', values.first ?? 1);
  const parallel = readInteger(usage, '--parallel', values.parallel ?? defaults.parallel);
  return { seeds: Array.from({ length }, (_, i) => first + i), parallel };
}

/**
 * @param {{seeds: number[], parallel: number}} flags
 * @param {(seed: number) => Promise<void>} check
 */
async function forEachSeed({ seeds, parallel }, check) {
  const remaining = seeds.values();
  const work = async () => {
    for (const seed of remaining) await check(seed);
  };
  await Promise.all(Array.from({ length: parallel }, work));
}

/**
 * How many seeds may prove nothing. A small sample differs more from the usual share than a large one, so the ceiling
 * is two standard deviations above the expected number.
 * @param {number} share of such seeds in a large sample
 * @param {number} seeds how many were run
 */
const ceilingOf = (share, seeds) => Math.ceil(seeds * share + 2 * Math.sqrt(seeds * share * (1 - share)));

/**
 * Fails the script if too many seeds have a result that proves nothing.
 * @param {string} result its name
 * @param {number} count
 * @param {{share: number, seeds: number}} sample see `ceilingOf`
 */
function checkCeiling(result, count, { share, seeds }) {
  const ceiling = ceilingOf(share, seeds);
  if (count > ceiling)
    fail(new Error(`${count} of ${seeds} seeds ended as "${result}", but at most ${ceiling} may`));
}

module.exports = { SEED_OPTIONS, checkCeiling, forEachSeed, readInteger, readSeeds };
