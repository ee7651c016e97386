'use strict';

const { execFile } = require('node:child_process');
const fs = require('node:fs/promises');
const path = require('node:path');
const { promisify } = require('node:util');
const { fail } = require('../common/output');
const { SERVERS, condaServer } = require('./conda-forge');

const run = promisify(execFile);

/** @typedef {{server: string, version: string, flavour: 'redis' | 'valkey'}} RedisBinary */
/** @typedef {(line: string) => void} Log */

/** Downloaded if no server is installed. Debian 12 and Ubuntu 24.04 have this version. */
const DEFAULT = 'redis-7.0';

/** @type {Log} */
const logToStderr = (line) => process.stderr.write(`[redis-binary] ${line}\n`);

/**
 * @param {string} server
 * @returns {Promise<RedisBinary>}
 */
async function describe(server) {
  const { stdout } = await run(server, ['--version']).catch((error) => {
    throw new Error(`${server} does not run: ${error.message.trim()}`);
  });
  const version = /\bv=([\d.]+)/.exec(stdout)?.[1];
  if (!version) throw new Error(`${server} is not a Redis server, --version says: ${stdout.trim()}`);
  return { server, version, flavour: /^valkey/i.test(stdout) ? 'valkey' : 'redis' };
}

/** @param {string} file */
const isExecutable = (file) =>
  fs.access(file, fs.constants.X_OK).then(
    async () => (await fs.stat(file)).isFile(),
    () => false
  );

/** @returns {Promise<string | undefined>} */
async function serverOnPath() {
  const folders = (process.env.PATH ?? '').split(path.delimiter).filter(Boolean);
  for (const name of ['redis-server', 'valkey-server']) {
    for (const folder of folders) {
      const file = path.join(folder, name);
      if (await isExecutable(file)) return file;
    }
  }
  return undefined;
}

/** @param {string} server the value of REDIS_SERVER_BIN */
async function serverFromEnvironment(server) {
  // Falling through to another server would run the tests against a version nobody asked for.
  if (!(await isExecutable(server))) {
    throw new Error(`REDIS_SERVER_BIN is ${server}, which is not an executable file`);
  }
  return describe(server);
}

/** @param {Log} log */
async function search(log) {
  const wanted = process.env.REDIS_SERVER_BIN;
  if (wanted) return serverFromEnvironment(wanted);
  const installed = await serverOnPath();
  if (installed) return describe(installed);
  try {
    return await describe(await condaServer(DEFAULT, log));
  } catch (error) {
    const { message, stderr } = /** @type {Error & {stderr?: string}} */ (error);
    throw new Error(
      `neither redis-server nor valkey-server is on PATH, and the download from conda-forge failed: ${stderr?.trim() || message}\n` +
        'Install one of them (on macOS: brew install redis), or set REDIS_SERVER_BIN to its path.'
    );
  }
}

/** @type {Promise<RedisBinary> | undefined} */
let found;

/**
 * Finds a Redis (or Valkey) server, downloading one if it must. A Sentinel is the same binary, started with
 * `--sentinel`. The answer is kept for the life of the process.
 * @param {{log?: Log}} [options]
 * @returns {Promise<RedisBinary>}
 */
function findRedis({ log = logToStderr } = {}) {
  found ??= search(log).then((binary) => {
    // For redis-cli, which lies beside it.
    process.env.PATH += path.delimiter + path.dirname(binary.server);
    return binary;
  });
  return found;
}

/**
 * Asks the binary whether it was built with TLS; one that somebody compiled may not be.
 * @param {string} server
 * @returns {Promise<boolean>}
 */
async function supportsTls(server) {
  // With a TLS port and no certificate, every build exits at once. Its error message shows whether it supports TLS.
  const args = ['--port', '0', '--tls-port', '1', '--bind', '127.0.0.1'];
  const { stdout = '', stderr = '' } = await run(server, args, { timeout: 5000 }).catch((error) => error);
  return !/bad directive|missing implement|finding tls support/i.test(stdout + stderr);
}

/** @param {string} server */
async function print(server) {
  const { version, flavour } = await describe(server);
  process.stdout.write(`${flavour}-${version} ${server}\n`);
}

async function main() {
  const [wanted] = process.argv.slice(2);
  if (wanted === undefined) return process.stdout.write(`${(await findRedis()).server}\n`);
  const names = wanted === '--all' ? SERVERS : [wanted];
  for (const name of names) await print(await condaServer(name, logToStderr));
}

if (require.main === module) main().catch(fail);

module.exports = { findRedis, supportsTls };
