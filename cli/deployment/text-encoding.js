'use strict';

// Converts a file to a string and back without changing a byte. An operator's editor may have saved a comment in
// Latin-1, so a byte that is not UTF-8 is kept as a lone surrogate, which valid UTF-8 never decodes to.

const { isUtf8 } = require('node:buffer');

const SURROGATE_OFFSET = 0xdc00;
const KEPT_BYTE = /([\uDC80-\uDCFF])/u;

/**
 * Binary formats such as DER have control characters below the tab, and so does UTF-16.
 * @param {Buffer} bytes
 */
const isText = (bytes) => bytes.every((byte) => byte >= 0x09);

/**
 * @param {Buffer} bytes
 * @returns {string}
 */
const decode = (bytes) =>
  bytes.toString('latin1').replace(/[\x80-\xff]+/g, (characters) => {
    const run = Buffer.from(characters, 'latin1');
    if (isUtf8(run)) return run.toString();
    return Array.from(run, (byte) => String.fromCharCode(SURROGATE_OFFSET + byte)).join('');
  });

/**
 * @param {string} text
 * @returns {Buffer}
 */
const encode = (text) =>
  Buffer.concat(
    text
      .split(KEPT_BYTE)
      .map((part) =>
        KEPT_BYTE.test(part) ? Buffer.of(part.charCodeAt(0) - SURROGATE_OFFSET) : Buffer.from(part)
      )
  );

module.exports = { decode, encode, isText };
