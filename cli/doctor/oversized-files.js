'use strict';

// Doctor goes on without a file that is too large, and names it in the report.

const { OversizedFileError, readSettingsFile } = require('../shared/settings-file');

/** @type {Set<string>} */
const skipped = new Set();

/**
 * @template T
 * @param {() => T} read uses `readSettingsFile`
 * @returns {T | undefined} undefined if the file is too large, or cannot be read
 */
function readOrSkip(read) {
  try {
    return read();
  } catch (error) {
    if (error instanceof OversizedFileError) skipped.add(error.file);
    return undefined;
  }
}

/** @param {string} file */
const wasOversized = (file) => skipped.has(file);

/** @returns {string[]} the skipped files. Each is read again, because it may have been corrected during `--watch` */
function oversizedFiles() {
  const files = [...skipped];
  skipped.clear();
  for (const file of files) readOrSkip(() => readSettingsFile(file));
  return [...skipped];
}

module.exports = { oversizedFiles, readOrSkip, wasOversized };
