'use strict';

const { severityOf } = require('../../checks/order');

/** @typedef {import('../../checks/types').Finding} Finding */
/** @typedef {{words: string[], severity: import('../../checks/order').Severity, at?: number, others: string[]}} Statement */

/**
 * @param {Statement} statement
 * @param {string[]} words of another text
 * @returns {number | undefined} the index of the only word that differs
 */
function difference({ words: own, at }, words) {
  if (own.length !== words.length) return undefined;
  const places = own.flatMap((word, i) => (word === words[i] ? [] : [i]));
  return places.length === 1 && (at === undefined || at === places[0]) ? places[0] : undefined;
}

/**
 * Merges findings whose texts differ only in the name of a server or variable.
 * @param {Finding[]} findings
 * @returns {{text: string, severity: import('../../checks/order').Severity}[]}
 */
function mergeSimilar(findings) {
  /** @type {Statement[]} */
  const statements = [];
  for (const finding of findings) {
    const severity = severityOf(finding);
    const words = finding.text.split(' ');
    const same = statements.find(
      (statement) => statement.severity === severity && difference(statement, words) !== undefined
    );
    if (same) {
      same.at = difference(same, words);
      same.others.push(words[Number(same.at)].replace(/:$/, ''));
    } else {
      statements.push({ words, severity, others: [] });
    }
  }

  return statements.map(({ words, severity, others }) => {
    const text = words.join(' ');
    return { severity, text: others.length > 0 ? `${text}. Also affected: ${others.join(', ')}` : text };
  });
}

module.exports = { mergeSimilar };
