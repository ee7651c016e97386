'use strict';

const { spawn } = require('node:child_process');
const { ROOT } = require('./root');

/** @typedef {{code: number, output: string}} Outcome */

/**
 * Runs a program, by default in the root of the repository, and passes its output through.
 * @param {string} command
 * @param {string[]} args
 * @param {{capture?: boolean, aside?: boolean, env?: NodeJS.ProcessEnv, timeout?: number, cwd?: string}} [options]
 *   capture: keep a copy of its standard output; aside: it goes to standard error; timeout: ms until it is told to end
 * @returns {Promise<Outcome>}
 */
function run(command, args, { capture = false, aside = false, env = process.env, timeout, cwd = ROOT } = {}) {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      cwd,
      env,
      timeout,
      stdio: ['ignore', capture ? 'pipe' : aside ? 2 : 'inherit', 'inherit']
    });
    /** @type {Buffer[]} */
    const chunks = [];
    child.stdout?.on('data', (chunk) => {
      chunks.push(chunk);
      process.stdout.write(chunk);
    });
    child.on('error', (error) => resolve({ code: 127, output: error.message }));
    child.on('close', (code) => resolve({ code: code ?? 1, output: Buffer.concat(chunks).toString() }));
  });
}

module.exports = { run };
