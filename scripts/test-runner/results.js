'use strict';

// Counts the results of `npm test`, and decides whether the run has failed.

/**
 * @typedef {object} Counts
 * @property {number} passed
 * @property {number} failed
 * @property {string[]} skips the reason for each skipped test or suite
 * @property {string[]} [failures] one line for each failed JavaScript test, or for a crash
 * @property {Record<string, number>} [times] the seconds that each JavaScript test file took
 */

/** A skip with this reason is no missing prerequisite: the test makes no sense on this system or server. */
const NOT_APPLICABLE = /^not applicable\b/;
const SLOWEST_FILES = 5;

/**
 * @param {boolean} success
 * @returns {Counts} of a step that is one check
 */
const oneCheck = (success) => ({ passed: success ? 1 : 0, failed: success ? 0 : 1, skips: [] });

/** @param {Counts[]} all @returns {Counts} */
const total = (all) => ({
  passed: all.reduce((sum, { passed }) => sum + passed, 0),
  failed: all.reduce((sum, { failed }) => sum + failed, 0),
  skips: all.flatMap(({ skips }) => skips),
  failures: all.flatMap(({ failures = [] }) => failures)
});

/**
 * A runner that fails without naming a failed test has crashed or did not compile: that is one failure.
 * @param {number} code
 * @param {Counts} counts
 * @param {string} failure its line in the summary
 * @returns {Counts}
 */
const withExitCode = (code, counts, failure) =>
  code !== 0 && counts.failed === 0 ? { ...counts, failed: 1, failures: [failure] } : counts;

/**
 * In CI, a test whose prerequisite is missing counts as failed. This applies only on Linux, because many tests
 * cannot run elsewhere.
 * @param {Counts} counts
 * @returns {Counts}
 */
function failSkipsInCi(counts) {
  if (process.env.CI !== 'true' || process.platform !== 'linux') return counts;
  const missing = counts.skips.filter((reason) => !NOT_APPLICABLE.test(reason));
  return { ...counts, failed: counts.failed + missing.length };
}

/** @param {Counts} counts @returns {string} one line, with each reason for a skip */
function describeCounts({ passed, failed, skips }) {
  const reasons = [...new Set(skips)].map((reason) => reason.split('\n')[0]).join('; ');
  return `${passed} passed, ${failed} failed, ${skips.length} skipped${reasons && ` (${reasons})`}`;
}

/** @param {Counts} counts @returns {string[]} lines that name the slowest files, unless only a few files ran */
function describeSlowest({ times = {} }) {
  const files = Object.keys(times).sort((one, other) => times[other] - times[one]);
  if (files.length <= SLOWEST_FILES) return [];

  const lines = files.slice(0, SLOWEST_FILES).map((file) => `  ${file} (${times[file].toFixed(1)} s)`);
  return ['the slowest files:', ...lines];
}

module.exports = { describeCounts, describeSlowest, failSkipsInCi, oneCheck, total, withExitCode };
