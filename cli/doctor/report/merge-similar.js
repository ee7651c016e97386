'use strict';

/** @typedef {import('../../shared/types').Finding} Finding */
/** @typedef {{words: string[], level: import('../../shared/types').Level, at?: number, others: string[]}} Statement */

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
 * @returns {{text: string, level: import('../../shared/types').Level}[]}
 */
function mergeSimilar(findings) {
  /** @type {Statement[]} */
  const statements = [];
  for (const { text, level } of findings) {
    const words = text.split(' ');
    const same = statements.find(
      (statement) => statement.level === level && difference(statement, words) !== undefined
    );
    if (same) {
      same.at = difference(same, words);
      same.others.push(words[Number(same.at)].replace(/:$/, ''));
    } else {
      statements.push({ words, level, others: [] });
    }
  }

  return statements.map(({ words, level, others }) => {
    const text = words.join(' ');
    return { level, text: others.length > 0 ? `${text}. Also affected: ${others.join(', ')}` : text };
  });
}

module.exports = { mergeSimilar };
