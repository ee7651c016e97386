'use strict';

const { escapeControlChars } = require('../../lib/escape-control-chars');
const { paragraph, visibleJson } = require('./text');

/** @param {string} text */
const write = (text) => process.stdout.write(`${text}\n`);

/** @param {string} text for people; may contain the words of others @param {string} [head] see `paragraph` */
const say = (text, head) => write(paragraph(text, head));

/** @param {string[]} lines in which blanks and line breaks mean something: code, tables */
const sayAsIs = (lines) => write(lines.map(escapeControlChars).join('\n'));

/** @param {unknown} value for programs */
const sayJson = (value) => write(visibleJson(value));

module.exports = { say, sayAsIs, sayJson, write };
