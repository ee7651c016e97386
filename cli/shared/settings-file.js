'use strict';

// Reads files with settings, such as an env file or redis.conf. Real ones have at most about 100 KiB, and parsing a file
// that is far larger would keep a command busy for minutes.

const fs = require('node:fs');

const LIMIT_BYTES = 2 ** 20;

/** @param {string} file */
const oversizedText = (file) => `${file} is larger than 1 MiB, which is the limit for a file with settings`;
const OVERSIZED_ADVICE = 'Check that it is the right file, and remove what does not belong in it.';

class OversizedFileError extends Error {
  /** @param {string} file */
  constructor(file) {
    super(`${oversizedText(file)}. ${OVERSIZED_ADVICE}`);
    this.file = file;
  }
}

/**
 * @param {string} file
 * @returns {Buffer} throws an `OversizedFileError` above the limit
 */
function readSettingsFile(file) {
  // The size of a device or a pipe is unknown, and opening a pipe would wait for a writer.
  const descriptor = fs.openSync(file, fs.constants.O_RDONLY | fs.constants.O_NONBLOCK);
  try {
    const bytes = Buffer.allocUnsafe(LIMIT_BYTES + 1);
    for (let length = 0; length <= LIMIT_BYTES; ) {
      const count = fs.readSync(descriptor, bytes, length, bytes.length - length, null);
      if (count === 0) return Buffer.from(bytes.subarray(0, length));
      length += count;
    }
    throw new OversizedFileError(file);
  } finally {
    fs.closeSync(descriptor);
  }
}

module.exports = { OVERSIZED_ADVICE, OversizedFileError, oversizedText, readSettingsFile };
