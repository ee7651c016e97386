'use strict';

// Keeps the files that an install needs in the build context.

/** @typedef {import('./needed-files').Needed} Needed */

/**
 * Matches a path against a pattern of COPY or .dockerignore.
 * @param {string} pattern
 * @param {string} file
 */
function matchesGlob(pattern, file) {
  /** @type {Record<string, string>} */
  const wildcards = { '**/': '(?:.*/)?', '**': '.*', '*': '[^/]*', '?': '[^/]' };
  const source = pattern.replace(/\*\*\/?|[*?.+^${}()|\\]/g, (token) => wildcards[token] ?? `\\${token}`);
  try {
    return new RegExp(`^${source.replaceAll('[\\^', '[^')}$`).test(file);
  } catch {
    // Docker rejects a malformed character class itself.
    return false;
  }
}

/**
 * As in Docker, the last pattern that matches the file or its folder decides.
 * @param {string} text of a .dockerignore
 * @param {Needed} needed
 */
function excludes(text, { file, source }) {
  let isExcluded = false;
  for (const line of text.replace(/^\xEF\xBB\xBF/, '').split('\n')) {
    if (line.startsWith('#')) continue;
    const pattern = line.trim().replace(/^!?\s*(?:\.?\/)*|\/+$/g, '');
    if (matchesGlob(pattern, source) || matchesGlob(pattern, file)) isExcluded = !line.trim().startsWith('!');
  }
  return isExcluded;
}

/** @param {Needed} needed @param {string} newline @returns {string} */
const addedLines = ({ comment, exception }, newline) => (comment ? comment + newline : '') + exception;

/**
 * @param {string} text of a .dockerignore
 * @param {Needed} needed
 * @returns {string} the text, with an exception at its end if it excludes the file
 */
function withException(text, needed) {
  if (!excludes(text, needed)) return text;
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const lines = addedLines(needed, newline);
  return text.endsWith('\n') ? text + lines + newline : text + newline + lines;
}

/**
 * @param {string} text of a .dockerignore
 * @param {Needed} needed
 * @returns {string} the text without the lines that `withException` added
 */
function withoutException(text, needed) {
  const lines = addedLines(needed, '\n').replace(/[.*]/g, '\\$&').replaceAll('\n', '\\r?\\n');
  return text.replace(new RegExp(`\\r?\\n${lines}(?=\\r?\\n|$)`), '');
}

module.exports = { matchesGlob, withException, withoutException };
