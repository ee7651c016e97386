'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');

/**
 * Ties the code of the manual to the tests that run it. A test fails unless the code that it lists has run by its end,
 * so a check of `listed` shows that everything runs, and depends on no other test.
 */
function runList() {
  /** @type {Set<string>} */
  const listed = new Set();
  /** @type {Set<string>} */
  const ran = new Set();
  return {
    listed,
    /** For the function that runs the code. @param {string} item */
    markAsRun: (item) => void ran.add(item),
    /**
     * @param {string} title
     * @param {string[]} items blocks of code, or names of files
     * @param {(t: import('node:test').TestContext) => Promise<void>} test
     * @param {import('node:test').TestOptions} [options]
     */
    itRuns(title, items, test, options = {}) {
      for (const item of items) listed.add(item);
      it(title, options, async (t) => {
        await test(t);
        for (const item of items) assert.ok(ran.has(item), `the test did not run ${item}`);
      });
    }
  };
}

module.exports = { runList };
