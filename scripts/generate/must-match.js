'use strict';

/**
 * Finds the place that a generator reads or replaces. Throws if it is missing, so that the generator cannot do
 * nothing unnoticed.
 * @param {string} text
 * @param {RegExp} pattern
 * @param {string} file where the text comes from
 * @returns {RegExpExecArray}
 */
function mustMatch(text, pattern, file) {
  const match = pattern.exec(text);
  if (!match) throw new Error(`${file} has nothing that matches ${pattern}`);
  return match;
}

module.exports = { mustMatch };
