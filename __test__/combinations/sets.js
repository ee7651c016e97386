'use strict';

// Chooses the sets of features for a program, and reduces a set that fails.

const { seeded } = require('../../scripts/servers/seeded');
const { FEATURES } = require('./features');
const { PROGRAMS } = require('./programs');

/** Some programs wait for seconds, so their sets run side by side. */
const SETS_AT_ONCE = 3;

/** @type {(one: string, other: string) => boolean} */
const areCompatible = (one, other) =>
  !FEATURES[one].conflicts?.includes(other) && !FEATURES[other].conflicts?.includes(one);

/**
 * @param {string} program
 * @param {string} [client]
 * @returns {string[]} the features that must not change its result
 */
const featuresFor = (program, client) =>
  Object.keys(FEATURES).filter(
    (name) => !PROGRAMS[program].except?.[name] && !(client === 'ioredis' && FEATURES[name].isOwn)
  );

/**
 * Builds a covering array greedily: every two compatible features are together in at least one set.
 * @param {string[]} features
 * @param {number} size the largest number of features in a set, at least 2
 * @param {(bound: number) => number} random
 * @returns {string[][]}
 */
function coverPairs(features, size, random) {
  const partnersOf = (/** @type {string} */ one) =>
    new Set(features.filter((other) => other !== one && areCompatible(one, other)));
  const entries = features.map((name) => ({ name, unmet: partnersOf(name) }));
  const sets = [];
  while (entries.some(({ unmet }) => unmet.size > 0)) {
    /** @type {string[]} */
    const set = [];
    while (set.length < size) {
      const candidates = entries.filter(({ name }) =>
        set.every((it) => it !== name && areCompatible(it, name))
      );
      const gains = candidates.map(({ unmet }) =>
        set.length === 0 ? unmet.size : set.filter((it) => unmet.has(it)).length
      );
      const most = Math.max(...gains);
      const best = candidates.filter((_, at) => gains[at] === most);
      if (best.length === 0) break;
      set.push(best[random(best.length)].name);
    }
    for (const { name, unmet } of entries) if (set.includes(name)) for (const it of set) unmet.delete(it);
    sets.push(features.filter((name) => set.includes(name)));
  }
  return sets;
}

/**
 * @param {string} program
 * @param {{seed: number, size: number, client?: string}} options
 * @returns {string[][]} the empty set, and sets that cover all pairs. They differ between programs
 */
function setsFor(program, { seed, size, client }) {
  const mixed = Buffer.from(program).reduce((hash, byte) => Math.imul(hash, 31) + byte, seed);
  return [[], ...coverPairs(featuresFor(program, client), size, seeded(mixed))];
}

/**
 * Removes ever smaller groups of features while the failure remains.
 * @param {{features: string[], failure: string}} failed
 * @param {(features: string[]) => Promise<string | undefined>} run
 * @returns {Promise<{features: string[], failure: string}>} a failed run that needs each of its features
 */
async function reduce(failed, run) {
  for (let count = failed.features.length; count > 0;) {
    const before = failed;
    for (let at = 0; at < failed.features.length;) {
      const features = failed.features.toSpliced(at, count);
      const failure = await run(features);
      if (failure === undefined) at += count;
      else failed = { features, failure };
    }
    // One feature may have been needed only to offset another that is now gone.
    if (count > 1 || failed === before) count = Math.floor(count / 2);
  }
  return failed;
}

/**
 * Runs a program with each set, up to the first failure.
 * @param {string} program
 * @param {string[][]} sets
 * @param {import('./pool').Run} run
 * @param {number} firstSeed of the program's random choices. Each further set gets the next seed
 * @returns {Promise<string | undefined>} the reduced failure, with the command that repeats it
 */
async function findFailure(program, sets, run, firstSeed) {
  const remaining = sets.entries();
  /** @type {Array<{features: string[], seed: number, failure: string}>} */
  const failed = [];
  const work = async () => {
    for (const [at, features] of remaining) {
      const seed = firstSeed + at;
      const failure = await run(program, features, seed);
      if (failure !== undefined) failed.push({ features, seed, failure });
      if (failed.length > 0) return;
    }
  };
  await Promise.all(Array.from({ length: SETS_AT_ONCE }, work));
  if (failed.length === 0) return undefined;
  const [smallest] = failed.sort((one, other) => one.features.length - other.features.length);
  const { features, failure } = await reduce(smallest, (set) => run(program, set, smallest.seed));
  const flags = `--program ${program} --features ${features.join() || 'none'} --first ${smallest.seed}`;
  return `npm run combinations -- ${flags}\n${failure}`;
}

module.exports = { areCompatible, featuresFor, findFailure, reduce, setsFor };
