'use strict';

// Doctor goes on without a file that is too large or unreadable, and names it in the report.

const { OversizedFileError, PipeTimeoutError } = require('../shared/settings-file');
const { isUnreadable } = require('./process-files');

/** @import { Facts } from '../facts/types' */
/** @import { ProcessFile } from './process-files' */

/** @type {Map<string, {pid?: string, problem?: string, isOversized?: boolean}>} by path */
const skipped = new Map();

/**
 * For a file whose name doctor has chosen itself.
 * @template T
 * @param {() => T} read uses `readSettingsFile`
 * @returns {T | undefined} undefined if the file is too large, or cannot be read
 */
function readOrSkip(read) {
  try {
    return read();
  } catch (error) {
    if (error instanceof OversizedFileError) skipped.set(error.file, { isOversized: true });
    if (error instanceof PipeTimeoutError) skipped.set(error.file, { problem: `it ${error.reason}` });
    return undefined;
  }
}

/** @param {ProcessFile} result */
function noteIfSkipped(result) {
  if (isUnreadable(result)) skipped.set(result.file, result);
}

/**
 * @param {ProcessFile} result
 * @returns {string} empty if the file was not read
 */
function textOrSkip(result) {
  noteIfSkipped(result);
  return result.content?.toString() ?? '';
}

/** @returns {Pick<Facts, 'oversizedFiles' | 'unreadableFiles'>} the files that were skipped since the last call */
function takeSkippedFiles() {
  const files = [...skipped];
  skipped.clear();
  return {
    oversizedFiles: files.flatMap(([file, { isOversized }]) => (isOversized ? file : [])),
    unreadableFiles: files.flatMap(([file, { isOversized, pid, problem = '' }]) =>
      isOversized ? [] : { file, problem, pid: pid ? Number(pid) : undefined }
    )
  };
}

module.exports = { noteIfSkipped, readOrSkip, takeSkippedFiles, textOrSkip };
