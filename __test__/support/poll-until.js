'use strict';

/**
 * Polls until `check` returns true, for conditions without an event, such as replication. The test's timeout
 * limits the wait.
 * @param {() => Promise<boolean>} check
 */
async function pollUntil(check) {
  while (!(await check())) await new Promise((resolve) => setTimeout(resolve, 5));
}

module.exports = { pollUntil };
