'use strict';

// Runs scripts in child processes, to observe whether and when they exit and what they leave in Redis.

const { execFile } = require('node:child_process');
const path = require('node:path');

const ROOT = path.join(__dirname, '..', '..');
/** A child that hangs is killed after this time. */
const LIMIT_MS = 60_000;

/**
 * Runs a script until it exits. The script can use the variables `createHelpers`, `Redis` and `options`.
 * @param {string} script
 * @param {object} options of the client
 * @param {{limit?: number, onOutput?: (text: string, child: import('node:child_process').ChildProcess) =>
 *   void, flags?: string[], env?: object}} [how] the timeout in milliseconds, a listener for stdout, Node.js
 *   flags, and further variables
 * @returns {Promise<{code: number | string, stdout: string, stderr: string}>} code 'hung' if it had to be
 *   killed
 */
function runChild(script, options, { limit = LIMIT_MS, onOutput = () => undefined, flags = [], env } = {}) {
  const head = `
    const createHelpers = require(${JSON.stringify(ROOT)});
    const { Redis } = createHelpers;
    const options = ${JSON.stringify(options)};
  `;
  return new Promise((resolve) => {
    const settings = { timeout: limit, maxBuffer: 64 * 2 ** 20, env: { ...process.env, ...env } };
    const child = execFile(
      process.execPath,
      [...flags, '-e', head + script],
      settings,
      (error, stdout, stderr) => {
        const code = error?.killed ? 'hung' : (error?.code ?? error?.signal ?? 0);
        resolve({ code, stdout, stderr });
      }
    );
    child.stdout?.on('data', (text) => onOutput(text, child));
  });
}

module.exports = { runChild };
