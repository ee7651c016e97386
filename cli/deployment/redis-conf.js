'use strict';

// The syntax of redis.conf and sentinel.conf, as operators and CONFIG REWRITE write them.

const { createHash } = require('node:crypto');

/**
 * A quotation may begin inside a word, as in >"password". Only ASCII separates words: `\s` would also match a no-break
 * space, which the server takes for a part of the word.
 */
const WORD = /[^ \t-\r"']*(?:"(?:\\.|[^"\\])*"|'(?:\\'|[^'])*')(?![^ \t-\r])|[^ \t-\r]+/gs;
const DIRECTIVE = /(?<=^|[\r\n])[ \t]*["']?[a-z][^\r\n]*/gi;

/** The directives with which one server logs in to another. */
const USES_PASSWORD = /^(?:masterauth|sentinel \w+-pass) /;

/** @type {Record<string, string>} */
const CONTROL_CHARACTERS = { a: '\x07', b: '\b', n: '\n', r: '\r', t: '\t' };

/** The other names of the directives that are read or changed. Both Redis and Valkey accept those that `setup` writes. */
const ALIASES = new Map([
  ['primaryauth', 'masterauth'],
  ['primaryuser', 'masteruser'],
  ['slaveof', 'replicaof'],
  ['slave-announce-ip', 'replica-announce-ip'],
  ['slave-announce-port', 'replica-announce-port'],
  ['slave-priority', 'replica-priority']
]);

/** The directives whose first argument is a keyword that is read, and that the server accepts in any case. */
const WITH_KEYWORD = ['sentinel', 'tls-replication', 'appendonly', 'replica-announced'];

/** @param {string} text between double quotation marks, where \xNN stands for a byte of UTF-8 */
const unescaped = (text) =>
  text.replace(/(?:\\x[\da-fA-F]{2})+|\\(.)/gs, (bytes, character) =>
    character === undefined
      ? Buffer.from(bytes.replaceAll('\\x', ''), 'hex').toString()
      : (CONTROL_CHARACTERS[character] ?? character)
  );

/** @param {string} word */
function unquoted(word) {
  const [, start, mark, quotation] = /^([^"']*)(["'])(.*)\2$/s.exec(word) ?? [];
  if (!mark) return word;
  return start + (mark === "'" ? quotation.replaceAll("\\'", "'") : unescaped(quotation));
}

/**
 * @param {string} line
 * @returns {string[]}
 */
const wordsOf = (line) => (line.match(WORD) ?? []).map(unquoted);

/**
 * @param {string} line
 * @param {(word: string, isLast: boolean) => string | undefined} replacementOf gets each word without its quotation marks
 */
const replaceWords = (line, replacementOf) =>
  line.replace(WORD, (word, at) => replacementOf(unquoted(word), at + word.length === line.length) ?? word);

/**
 * Spells each directive as `setup` does, which is also what the scripts on the servers expect: in lower case, without
 * an alias, with single spaces, and with quotation marks only where they are needed.
 * @param {string} text
 */
const normalizeConf = (text) =>
  text.replace(DIRECTIVE, (line) => {
    const words = line.match(WORD) ?? [''];
    const [first, ...values] = words.map((word) => word.replace(/^([^"']*)(["'])([^\s"'\\]+)\2$/, '$1$3'));
    const name = first.toLowerCase();
    if (WITH_KEYWORD.includes(name) && values.length > 0) values[0] = values[0].toLowerCase();
    return [ALIASES.get(name) ?? name, ...values].join(' ');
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
  const hasHash = current.some((rule) => rule.startsWith('#'));

  return [...written, ...(hasHash ? candidates : [])].find((password) => {
    const hash = hashRuleOf(password);
    const additions = [`>${password}`, hash];
    const removals = [`<${password}`, hash.replace('#', '!')];
    const last = current.findLast((rule) => additions.includes(rule) || removals.includes(rule));
    return last !== undefined && additions.includes(last);
  });
}

module.exports = { USES_PASSWORD, acceptedPassword, hashRuleOf, normalizeConf, replaceWords, wordsOf };
