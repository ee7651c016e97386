'use strict';

// Reads files with settings, such as an env file or redis.conf. Real ones have at most about 100 KiB, and parsing a file
// that is far larger would keep a command busy for minutes.

const fs = require('node:fs');

const MIB = 2 ** 20;
const PIPE_TIMEOUT_MS = 3000;
const PIPE_POLL_MS = 1;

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

class PipeTimeoutError extends Error {
  /** @param {string} file */
  constructor(file) {
    const reason = `is a named pipe that no program has written and closed within ${PIPE_TIMEOUT_MS / 1000} s`;
    super(`${file} ${reason}. Start the program that writes it, or use a regular file.`);
    this.file = file;
    this.reason = reason;
  }
}

/**
 * @param {number} descriptor of a pipe
 * @param {Buffer} bytes
 * @param {number} offset the number of bytes that have been read
 * @returns {number | undefined} the number of new bytes, or undefined if the writer is not ready
 */
function readPipe(descriptor, bytes, offset) {
  try {
    const count = fs.readSync(descriptor, bytes, { offset });
    // A pipe that has no writer yet looks like an empty file.
    return offset + count === 0 ? undefined : count;
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code === 'EAGAIN') return undefined;
    throw error;
  }
}

/**
 * @param {string} file may be a named pipe, as secret managers provide
 * @param {number} [limitMiB]
 * @returns {Buffer} throws an `OversizedFileError` above the limit, and a `PipeTimeoutError`
 */
function readSettingsFile(file, limitMiB = 1) {
  // The size of a device or a pipe is unknown, and opening a pipe would wait for a writer without a time limit.
  const descriptor = fs.openSync(file, fs.constants.O_RDONLY | fs.constants.O_NONBLOCK);
  try {
    const isPipe = fs.fstatSync(descriptor).isFIFO();
    const deadline = performance.now() + PIPE_TIMEOUT_MS;
    const bytes = Buffer.allocUnsafe(limitMiB * MIB + 1);

    for (let offset = 0; offset < bytes.length;) {
      const count = isPipe ? readPipe(descriptor, bytes, offset) : fs.readSync(descriptor, bytes, { offset });
      if (count === 0) return Buffer.from(bytes.subarray(0, offset));

      if (count !== undefined) offset += count;
      else if (performance.now() > deadline) throw new PipeTimeoutError(file);
      else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PIPE_POLL_MS);
    }
    throw new OversizedFileError(file);
  } finally {
    fs.closeSync(descriptor);
  }
}

module.exports = { OVERSIZED_ADVICE, OversizedFileError, PipeTimeoutError, oversizedText, readSettingsFile };
