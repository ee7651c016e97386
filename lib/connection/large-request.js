'use strict';

/**
 * Strings up to this length are joined with the text around them. Longer ones would cost too much to copy.
 */
const MAX_INLINE_BYTES = 1024;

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
      const isText = typeof arg === 'string';
      const size = isText ? Buffer.byteLength(arg) : arg.length;
      const isAscii = isText && size === arg.length;
      text += `$${size}\r\n`;
      if (isAscii && size <= MAX_INLINE_BYTES) text += `${arg}\r\n`;
      else {
        list.push(text, isAscii ? arg : toBytes(arg));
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
