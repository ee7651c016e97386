'use strict';

// A reporter for `node --test` that writes the counts of a run as JSON. The summary of Node.js leaves out skipped
// suites and the reasons for skips, and counts a file without tests as a passed test.

/** Node.js 20 reports the tests that --test-name-pattern leaves out as skipped, with this reason. */
const FILTERED = 'test name does not match pattern';

/** @param {AsyncIterable<{type: string, data: any}>} events */
module.exports = async function* reportCounts(events) {
  /** @type {import('./test-results').Counts} */
  const counts = { passed: 0, failed: 0, skips: [] };
  for await (const { type, data } of events) {
    if (type !== 'test:pass' && type !== 'test:fail') continue;
    const { name, skip, todo, details } = data;
    const reason = skip ?? todo;
    if (reason === FILTERED) continue;
    if (type === 'test:fail' && !todo) {
      if (details.error?.failureType !== 'subtestsFailed') counts.failed++;
    } else if (reason) {
      counts.skips.push(reason === true ? 'no reason given' : reason);
    } else if (details.type !== 'suite' && !name.endsWith('.test.js')) {
      counts.passed++;
    }
  }
  yield JSON.stringify(counts);
};
