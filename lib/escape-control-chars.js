'use strict';

/**
 * Matches characters that a terminal interprets or hides: control, format and zero-width characters, and all
 * whitespace except the space.
 */
const INVISIBLE = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/gu;

/** @type {Record<string, string>} */
const SHORT_ESCAPES = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** @param {string} character one or two UTF-16 units */
const escapeCharacter = (character) =>
  SHORT_ESCAPES[character] ??
  character
    .split('')
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .join('');

/**
 * Makes untrusted text, such as names, error replies and paths, safe to print on one line. Invisible
 * characters are escaped as in JSON.
 * @param {unknown} text
 * @returns {string}
 */
const escapeControlChars = (text) => String(text).replace(INVISIBLE, escapeCharacter);

module.exports = { escapeControlChars };
