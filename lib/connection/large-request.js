'use strict';

/**
 * Strings up to this length are joined with the text around them. Longer ones would cost too much to copy.
 */
const MAX_INLINE_BYTES = 1024;

const SLICE_LENGTH = 16 * 1024;
/** A UTF-16 code unit takes at most three bytes in UTF-8. */
const scratch = Buffer.allocUnsafeSlow(3 * SLICE_LENGTH);

/**
 * For a long string, writing UTF-8 is several times faster than `Buffer.byteLength()`, especially on Alpine.
 * @param {string} text
 */
function isAscii(text) {
  if (text.length <= MAX_INLINE_BYTES) return Buffer.byteLength(text) === text.length;
  for (let at = 0; at < text.length; at += SLICE_LENGTH) {
    const slice = text.slice(at, at + SLICE_LENGTH);
    if (scratch.write(slice) !== slice.length) return false;
  }
  return true;
}

/**
 * Encodes a large request as a list of ASCII strings and bytes. The addon joins them, so a large value is
 * copied only once.
 * @param {import('./encode').Argument[][]} commands
 */
function encodeInParts(commands) {
  /** @type {Array<string | Uint8Array>} */
  const list = [];
  let text = '';

  for (const args of commands) {
    text += `*${args.length}\r\n`;
    for (const arg of args) {
      const part = typeof arg === 'string' && isAscii(arg) ? arg : toBytes(arg);
      text += `$${part.length}\r\n`;
      if (typeof part === 'string' && part.length <= MAX_INLINE_BYTES) text += `${part}\r\n`;
      else {
        list.push(text, part);
        text = '\r\n';
      }
    }
  }

  list.push(text);
  return { bytes: list.reduce((sum, { length }) => sum + length, 0), list };
}

/** @param {import('./encode').Argument} arg */
const toBytes = (arg) => (typeof arg === 'string' ? Buffer.from(arg) : checkedView(arg));

/**
 * Throws if the bytes were transferred to another thread, in which case their length would read as 0.
 * @param {Uint8Array} bytes
 */
const checkedView = ({ buffer, byteOffset, byteLength }) => new Uint8Array(buffer, byteOffset, byteLength);

module.exports = { encodeInParts };
