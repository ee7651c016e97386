'use strict';

/**
 * Loads `node:assert` only if an assertion fails, because it takes longer to load than this package. It is
 * built in, so loading it late needs no file access.
 * @param {unknown} condition
 * @param {string} message
 */
function assertThat(condition, message) {
  if (condition) return;
  const { AssertionError } = require('node:assert');
  throw new AssertionError({ message, actual: condition, expected: true, operator: '==' });
}

module.exports = { assertThat };
