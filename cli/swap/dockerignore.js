'use strict';

// Keeps the tarball in the build context.

const EXCEPTION = '!vendor/*.tgz';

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
 * @param {string} tarball its file name in vendor/
 */
function excludesTarball(text, tarball) {
  let isExcluded = false;
  for (const line of text.replace(/^\xEF\xBB\xBF/, '').split('\n')) {
    if (line.startsWith('#')) continue;
    const pattern = line.trim().replace(/^!?\s*(?:\.?\/)*|\/+$/g, '');
    if (matchesGlob(pattern, 'vendor') || matchesGlob(pattern, `vendor/${tarball}`))
      isExcluded = !line.trim().startsWith('!');
  }
  return isExcluded;
}

/**
 * @param {string} text of a .dockerignore
 * @param {string} tarball its file name in vendor/
 * @returns {string} the text, with an exception at its end if it excludes the tarball
 */
function withException(text, tarball) {
  if (!excludesTarball(text, tarball)) return text;
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  return text.endsWith('\n') ? text + EXCEPTION + newline : text + newline + EXCEPTION;
}

/**
 * @param {string} text of a .dockerignore
 * @returns {string} the text without the line that `withException` added
 */
const withoutException = (text) => text.replace(/\r?\n!vendor\/\*\.tgz(?=\r?\n|$)/, '');

module.exports = { matchesGlob, withException, withoutException };
