'use strict';

// The syntax of app.env and similar files. The shell, systemd, Docker and Node.js read them, with different rules for quotes.

const SHELL_PART = /'[^'\n]*'|"(?:\\.|[^"\\\n])*"|\\.|[^ \t-\r'"\\;]/g;
/** HAProxy has the same quotes. */
const SHELL_WORD = new RegExp(`^(?:${SHELL_PART.source})+(?![^ \\t;])`);

/** What the client accepts between two Sentinels of a list. */
const LIST_SEPARATOR = /\\[nrt]|[\s,;|，；、\\]/;

/** Limits the work for variables that refer to each other. */
const MAX_REFERENCES = 20;

/** @param {string} part of a shell word */
function unquoted(part) {
  if (part.startsWith("'")) return part.slice(1, -1);
  if (part.startsWith('"')) return part.slice(1, -1).replace(/\\(["\\$`])/g, '$1');
  return part.replace(/^\\/, '');
}

/**
 * @param {string} rest of a line, from the start of a value
 * @returns {{written: string, value: string}[]} each beginning of it that one of those programs takes for the value
 */
function readingsOf(rest) {
  const [word = ''] = SHELL_WORD.exec(rest) ?? [];
  const [quotation = '', , quoted = ''] = /^(["'`])(.*?)\1(?![^ \t])/s.exec(rest) ?? [];
  const literal = rest.split(/[ \t]#/)[0].replace(/(?<![ \t])[ \t]+$/, '');
  return [
    { written: word, value: word.replace(SHELL_PART, unquoted) },
    { written: quotation, value: quoted },
    { written: literal, value: literal }
  ].filter(({ written }) => written);
}

/**
 * @param {string} text of an env file, or of haproxy.cfg
 * @param {string} name a pattern
 * @returns {string[]} the rest of each line that sets such a variable, from the start of its value
 */
function assignmentsIn(text, name) {
  const line = new RegExp(
    `^[ \\t]*(?:(?:export[ \\t]+)?${name}[ \\t]*=|setenv ${name} )[ \\t]*([^\\n]*)`,
    'gm'
  );
  return [...text.matchAll(line)].map(([, rest]) => rest);
}

/**
 * @param {string} text
 * @param {string} name
 */
const lastAssignment = (text, name) => assignmentsIn(text, name).at(-1) ?? '';

/**
 * @param {string} value
 * @param {string} text of its file
 * @returns {string} with the values of that file's variables in place of references such as $NAME
 */
function expanded(value, text) {
  let remaining = MAX_REFERENCES;
  /** @type {(part: string) => string} */
  const expand = (part) =>
    part.replace(/\$(\w+)|\$\{(\w+)\}/g, (reference, bare, braced) => {
      const [reading] = remaining-- > 0 ? readingsOf(lastAssignment(text, bare ?? braced)) : [];
      return reading ? expand(reading.value) : reference;
    });
  return expand(value);
}

/**
 * @param {string} text
 * @param {string} name
 * @returns {string[]} the readings of the variable's last value; none if it is missing or empty
 */
const valuesOf = (text, name) =>
  readingsOf(lastAssignment(text, name)).flatMap(({ value }) => [expanded(value, text), value]);

/**
 * @param {string} text
 * @returns {string[]} the addresses in JAMBONES_REDIS_SENTINELS
 */
function sentinelsIn(text) {
  const list = expanded(lastAssignment(text, 'JAMBONES_REDIS_SENTINELS'), text);
  return list.split('#')[0].replace(/["'`]/g, ' ').split(LIST_SEPARATOR).filter(Boolean);
}

module.exports = { LIST_SEPARATOR, assignmentsIn, readingsOf, sentinelsIn, valuesOf };
