'use strict';

// The program that index.js starts. It takes on the identity of a process, and then reads files. Its input is a
// request as JSON, and its output is a result for each file.

const fs = require('node:fs');
const { json } = require('node:stream/consumers');
const { OversizedFileError, PipeTimeoutError, readSettingsFile } = require('../../shared/settings-file');
const { assume } = require('./identity');
const { listPm2Apps } = require('./pm2-daemon');
const { openView, withResolved } = require('./resolve');

/** @import { Options, Request } from '.' */

const PROC_FILE_SYSTEM = 0x9fa0;
/** The device number of /dev/null. */
const NULL_DEVICE = 0x103;

/**
 * @param {string} path
 * @param {Options} options
 */
function readFile(path, { mayBePipe, limitMiB }) {
  const stats = fs.statSync(path);
  if (stats.isCharacterDevice() && stats.rdev === NULL_DEVICE) return { content: '' };
  if (stats.isDirectory()) return { problem: 'EISDIR' };
  if (stats.isFIFO() && !mayBePipe) return { problem: 'it is a named pipe' };
  // Access to the files in /proc depends on more than the user and the groups.
  if (!(stats.isFile() || stats.isFIFO()) || fs.statfsSync(path).type === PROC_FILE_SYSTEM)
    return { problem: 'it is not a regular file' };

  const content = readSettingsFile(path, limitMiB).toString('base64');
  return { content, modifiedAt: stats.isFile() ? stats.mtimeMs : undefined };
}

/** @type {Record<NonNullable<Options['kind']>, (path: string, options: Options) => object>} */
const READERS = {
  file: readFile,
  folder: (path) => ({ entries: fs.readdirSync(path) }),
  'pm2-socket': async (path) => ({ entries: await listPm2Apps(path) })
};

/** @param {NodeJS.ErrnoException} error */
function failure(error) {
  if (error instanceof OversizedFileError) return { problem: 'EFBIG' };
  if (error instanceof PipeTimeoutError) return { problem: `it ${error.reason}` };
  return { problem: error.code ?? error.message };
}

/**
 * @param {string} path
 * @param {Options} options
 */
async function readExisting(path, options) {
  try {
    return { exists: true, ...(await READERS[options.kind ?? 'file'](path, options)) };
  } catch (error) {
    return { exists: true, ...failure(/** @type {Error} */ (error)) };
  }
}

/** @param {Request} request */
async function readAll({ pid, identity, files, options }) {
  const view = openView(pid, identity);
  assume(identity);

  const access = options.kind === 'pm2-socket' ? fs.constants.W_OK : fs.constants.R_OK;
  const results = [];
  for (const file of files)
    results.push(
      await withResolved(view, file, access, (path) => readExisting(path, options)).catch(failure)
    );
  return results;
}

async function main() {
  const request = /** @type {Request} */ (await json(process.stdin));
  const results = await readAll(request).catch((error) => request.files.map(() => failure(error)));
  process.stdout.write(JSON.stringify(results));
}

void main();
