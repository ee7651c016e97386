'use strict';

// Each finding has complete advice, as programs that read the JSON need. The text report prints it only once.

const { ADVICE_BY_CODE, REFUSED_WITHOUT_START, resetAdvice } = require('../../checks/connection-errors');

/** @typedef {import('../../checks/types').Finding} Finding */

/**
 * @param {Finding[]} findings
 * @param {string} passage
 * @param {string} replacement for the passage in all advice but the first that has it
 * @returns {Finding[]}
 */
function sayOnce(findings, passage, replacement) {
  const first = findings.find(({ advice }) => advice?.includes(passage));
  // The report prints equal advice once for its findings, but lists consequences in a later section.
  const isPrintedWithFirst = (/** @type {Finding} */ { advice, consequence }) =>
    advice === first?.advice && consequence === first?.consequence;
  return findings.map((finding) =>
    isPrintedWithFirst(finding)
      ? finding
      : { ...finding, advice: finding.advice?.replace(passage, replacement) }
  );
}

/**
 * Shortens the advice about servers that are down, which one stopped host adds to several findings.
 * @param {Finding[]} findings in the order of the report
 * @param {import('../../facts/types').Facts} facts
 * @returns {Finding[]}
 */
function withoutRepeatedAdvice(findings, facts) {
  let shortened = sayOnce(findings, ` ${resetAdvice(facts.sentinels)}`, '');
  for (const advice of [...Object.values(ADVICE_BY_CODE), REFUSED_WITHOUT_START])
    shortened = sayOnce(shortened, advice, 'See the advice for the same error above.');
  return shortened;
}

module.exports = { withoutRepeatedAdvice };
