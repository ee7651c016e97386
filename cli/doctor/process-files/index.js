'use strict';

// The only way in which doctor reads a file that another process names. Doctor may run as root, and sends a password
// file to the server that the same process names. So a child process opens the file, with the permissions and in the
// file system of that process, and is killed if it takes too long.

const { spawn } = require('node:child_process');
const { once } = require('node:events');
const path = require('node:path');
const { json } = require('node:stream/consumers');
const { ifReadable, readProcLink } = require('../../shared/processes');
const { identityOf } = require('./identity');

/**
 * @typedef {object} Options
 * @property {'file' | 'folder' | 'pm2-socket'} [kind]
 * @property {boolean} [mayBePipe] otherwise, a named pipe is not opened
 * @property {number} [limitMiB] by default, the limit for a file with settings
 */

/**
 * @typedef {object} ProcessFile
 * @property {string} pid
 * @property {string} file the absolute path, as that process sees it
 * @property {boolean} [exists] true if that is certain
 * @property {Buffer} [content]
 * @property {any[]} [entries] the names in a folder, or the apps of a pm2 daemon
 * @property {number} [modifiedAt] of a regular file
 * @property {string} [problem] why it was not read: an error code, or a clause
 * @property {boolean} [hasReaderFailed] if so, the problem may have nothing to do with the file
 * @property {boolean} [isOversized] whether it exceeds the limit for a file with settings
 */

/** @typedef {{pid: string, identity: import('./identity').Identity, files: string[], options: Options}} Request */

/** scripts/pack/bundle.js publishes it under the same relative path. */
const READER = require.resolve('./reader');
/** For a file system that hangs. A pipe and pm2's socket have shorter limits of their own. */
const TIMEOUT_MS = 10_000;
/** For pm2's list and bundles of certificates. */
const LARGE_FILE_MIB = 32;

/**
 * The apps of one pm2 daemon all name the same files, and share a reader.
 * @type {Map<string, Promise<any[]>>}
 */
const running = new Map();

/**
 * @param {string} pid
 * @returns {string} its working directory, relative to its own root
 */
const workingDirectoryOf = (pid) =>
  path.resolve('/', path.relative(readProcLink(`${pid}/root`), readProcLink(`${pid}/cwd`)));

/**
 * @param {Request} request
 * @returns {Promise<any[]>}
 */
async function runReader(request) {
  // The environment of doctor has secrets, and may name the app's files.
  const env = { LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH };
  const child = spawn(process.execPath, [READER], {
    env,
    cwd: '/',
    // Ctrl-C lets `--watch` finish its checks, so it must not reach the reader.
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore']
  });
  // Killing a child that has not started could signal doctor's own process group.
  await once(child, 'spawn').catch(({ code }) => {
    throw new Error(`the process that reads it cannot start: ${code}`);
  });

  let timer;
  try {
    return await new Promise((resolve, reject) => {
      timer = setTimeout(reject, TIMEOUT_MS, new Error(`reading took more than ${TIMEOUT_MS / 1000} s`));
      child.on('error', reject);
      child.stdin.on('error', reject).end(JSON.stringify(request));
      json(child.stdout).then(
        (results) => resolve(/** @type {any[]} */ (results)),
        () => reject(new Error('the process that reads it has failed'))
      );
    });
  } finally {
    clearTimeout(timer);
    // A process that waits for a file system may outlive even SIGKILL.
    child.kill('SIGKILL');
    child.stdout.destroy();
    child.unref();
  }
}

/**
 * @param {string} pid
 * @param {string[]} files
 * @param {Options} options
 */
async function runSharedReader(pid, files, options) {
  const identity = identityOf(pid);
  const links = ['ns/mnt', 'root', ...(files.every(path.isAbsolute) ? [] : ['cwd'])];
  const key = JSON.stringify([identity, links.map((link) => readProcLink(`${pid}/${link}`)), files, options]);

  const results =
    running.get(key) ?? runReader({ pid, identity, files, options }).finally(() => running.delete(key));
  running.set(key, results);
  return results;
}

/**
 * @param {string} pid
 * @param {string[]} files paths as that process uses them
 * @param {Options} [options]
 * @returns {Promise<ProcessFile[]>} never rejects
 */
async function readFilesAs(pid, files, options = {}) {
  if (files.length === 0) return [];
  const cwd = workingDirectoryOf(pid);
  const results = await runSharedReader(pid, files, options).catch(({ code, message }) =>
    files.map(() => ({ problem: code ?? message, hasReaderFailed: true }))
  );

  return results.map(({ content, ...rest }, i) => ({
    ...rest,
    pid,
    file: path.resolve(cwd, files[i]),
    content: content === undefined ? undefined : Buffer.from(content, 'base64'),
    isOversized: rest.problem === 'EFBIG' && !options.limitMiB
  }));
}

/** @type {(pid: string, file: string, options?: Options) => Promise<ProcessFile>} */
const readFileAs = async (pid, file, options) => (await readFilesAs(pid, [file], options))[0];

/** @param {ProcessFile} result */
const isMissing = ({ problem = '' }) => ['ENOENT', 'ENOTDIR', 'ENAMETOOLONG'].includes(problem);

/**
 * @param {ProcessFile} result
 * @returns {boolean} whether a file that may exist was not read
 */
const isUnreadable = (result) => result.problem !== undefined && !isMissing(result);

/**
 * @param {ProcessFile} result
 * @returns {any} undefined if the file was not read, or is not JSON
 */
const jsonIn = ({ content }) => content && ifReadable(() => JSON.parse(content.toString()));

module.exports = {
  LARGE_FILE_MIB,
  isMissing,
  isUnreadable,
  jsonIn,
  readFileAs,
  readFilesAs,
  workingDirectoryOf
};
