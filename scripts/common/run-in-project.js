'use strict';

// Runs a command in another npm project, without the variables that describe this repository.

const { execFile } = require('node:child_process');
const { promisify } = require('node:util');

const execute = promisify(execFile);

/** Some commands compile the package. */
const LIMIT_MS = 10 * 60_000;

/** What `npm run` tells its children of this repository. The settings that choose a registry are handed on. */
const OF_REPOSITORY = /^npm_(?!config_(?:registry|userconfig|globalconfig|cache)$)|^NODE_OPTIONS$/i;

const cleanEnvironment = () =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => !OF_REPOSITORY.test(name)));

/**
 * @param {string} folder
 * @param {string[]} command
 * @param {NodeJS.ProcessEnv} [env]
 * @returns {Promise<string>} what it printed
 * @throws {Error} with all that it printed, if it fails
 */
async function runInProject(folder, [program, ...args], env = {}) {
  const options = {
    cwd: folder,
    timeout: LIMIT_MS,
    env: { ...cleanEnvironment(), ...env },
    maxBuffer: 2 ** 26
  };
  try {
    return (await execute(program, args, options)).stdout;
  } catch (error) {
    const { message, stdout = '' } = /** @type {any} */ (error);
    throw new Error([message, stdout].join('\n').trim());
  }
}

module.exports = { runInProject };
