'use strict';

// The syntax of redis.conf and sentinel.conf, as operators and CONFIG REWRITE write them.

const { createHash } = require('node:crypto');

/** A quotation may begin inside a word, as in >"password". */
const WORD = /[^\s"']*(?:"(?:\\.|[^"\\])*"|'(?:\\'|[^'])*')(?!\S)|\S+/g;

/** @param {string} word */
function unquoted(word) {
  const [, start, mark, quotation] = /^([^"']*)(["'])(.*)\2$/.exec(word) ?? [];
  if (!mark) return word;
  return start + quotation.replace(mark === "'" ? /\\(')/g : /\\(["\\])/g, '$1');
}

/**
 * @param {string} line
 * @returns {string[]}
 */
const wordsOf = (line) => (line.match(WORD) ?? []).map(unquoted);

/**
 * Spells each directive as `setup` does, which is also what the scripts on the servers expect: in lower case, with
 * single spaces, and with quotation marks only where they are needed.
 * @param {string} text
 */
const normalizeConf = (text) =>
  text.replace(/^[ \t]*[a-z].*/gim, (line) => {
    const [name, ...values] = line.match(WORD) ?? [''];
    const plain = values.map((word) => word.replace(/^([^"']*)(["'])([^\s"'\\]+)\2$/, '$1$3'));
    return [name.toLowerCase(), ...plain].join(' ');
  });

/**
 * @param {string} password
 * @returns {string} the ACL rule that CONFIG REWRITE writes for it
 */
const hashRuleOf = (password) => `#${createHash('sha256').update(password).digest('hex')}`;

/**
 * @param {string[]} rules of an ACL user
 * @param {string[]} candidates passwords that a hash may belong to
 * @returns {string | undefined} a password that these rules accept
 */
function acceptedPassword(rules, candidates) {
  const current = rules.slice(rules.findLastIndex((rule) => /^(?:reset|resetpass|nopass)$/i.test(rule)) + 1);
  const written = current.flatMap((rule) => (rule.startsWith('>') ? rule.slice(1) : []));

  return [...written, ...candidates].find((password) => {
    const hash = hashRuleOf(password);
    const additions = [`>${password}`, hash];
    const removals = [`<${password}`, hash.replace('#', '!')];
    const last = current.findLast((rule) => additions.includes(rule) || removals.includes(rule));
    return last !== undefined && additions.includes(last);
  });
}

module.exports = { acceptedPassword, hashRuleOf, normalizeConf, wordsOf };
