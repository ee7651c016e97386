'use strict';

// The password files, keys and certificates in an app's Redis variables. Doctor's clients get their contents from
// here, and open none of them.

const path = require('node:path');
const { VARIABLES } = require('../../../lib/helpers/diagnostics/variables');
const { maskedPath } = require('../../../lib/options/configuration-error');
const { cleanValue } = require('../../../lib/options/environment/read');
const { fileAccess } = require('../../../lib/options/file-access');
const { setVariables } = require('../../connection/configuration');
const { LARGE_FILE_MIB, isMissing, isUnreadable, readFilesAs } = require('../process-files');

/** @import { ProcessFile } from '../process-files' */
/** @typedef {Map<string, ProcessFile>} CredentialFiles by each path under which a client may ask for them */

/** @param {string} name */
const namesFile = (name) => name in VARIABLES && name.endsWith('_FILE');

/**
 * @param {string} value of a variable
 * @returns {string[]} the paths that the client may take it for
 */
const pathsIn = (value) => [value.trim(), cleanValue(value), cleanValue(value).replace(/^file:\/\//, '')];

/**
 * @param {string} pid
 * @param {Record<string, string>} env of that process
 * @returns {Promise<CredentialFiles>}
 */
async function readCredentialFiles(pid, env) {
  const named = Object.entries(setVariables(env)).filter(([name]) => namesFile(name));
  const paths = [...new Set(named.flatMap(([, value]) => pathsIn(value)))];
  const results = await readFilesAs(pid, paths, { mayBePipe: true, limitMiB: LARGE_FILE_MIB });

  const files = new Map();
  for (const [i, result] of results.entries()) {
    if (isMissing(result)) continue;
    // By mistake, the variable may contain the secret itself.
    const shown = { ...result, file: result.exists ? result.file : maskedPath(paths[i]) };
    files.set(paths[i], shown).set(result.file, shown);
  }
  return files;
}

/**
 * @param {Record<string, string>} variables
 * @param {CredentialFiles} files
 * @returns {Record<string, string>} with absolute paths, which the report shows, for the files that exist
 */
function withAbsolutePaths(variables, files) {
  const entries = Object.entries(variables).map(([name, value]) => {
    const given = cleanValue(value);
    const result = namesFile(name) && !path.isAbsolute(given) ? files.get(given) : undefined;
    return [name, result?.exists ? result.file : value];
  });
  return Object.fromEntries(entries);
}

/**
 * From now on, no other file exists for the clients of this process.
 * @param {CredentialFiles} files
 */
function useCredentialFiles(files) {
  fileAccess.isDirect = false;
  fileAccess.exists = (file) => files.has(file);
  fileAccess.read = (file) => {
    const { content, problem = 'ENOENT' } = files.get(file) ?? {};
    if (content) return content;
    throw Object.assign(new Error(problem), { code: problem });
  };
}

/** @param {CredentialFiles} files */
const unreadableAmong = (files) => [...files.values()].filter(isUnreadable);

module.exports = { readCredentialFiles, unreadableAmong, useCredentialFiles, withAbsolutePaths };
