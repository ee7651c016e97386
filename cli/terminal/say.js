'use strict';

const { escapeControlChars } = require('../../lib/escape-control-chars');
const { withoutPasswords } = require('./hidden-passwords');
const { paragraph, visibleJson } = require('./text');

/** @param {string} text */
const write = (text) => process.stdout.write(`${withoutPasswords(text)}\n`);

/**
 * @param {string} text is wrapped, and may contain untrusted text
 * @param {string} [head] see `paragraph`
 */
const say = (text, head) => write(paragraph(text, head));

/** @param {string[]} lines that are printed without wrapping, such as code or tables */
const sayAsIs = (lines) => write(lines.map(escapeControlChars).join('\n'));

/** @param {unknown} value */
const sayJson = (value) => write(visibleJson(value));

module.exports = { say, sayAsIs, sayJson, write };
