'use strict';

const { execFile } = require('node:child_process');
const path = require('node:path');

const BIN = path.join(__dirname, '..', '..', 'cli', 'redis-native.js');
/** A whole `npm test` provides the bundled command, which starts faster. */
const COMMAND = process.env.PACKED_COMMAND ?? BIN;

/** Returns the environment of this process without the variables that configure a client. */
function bareEnvironment() {
  const kept = Object.entries(process.env).filter(([name]) => !/JAMBONES|JAMBONZ/.test(name));
  return Object.fromEntries(kept);
}

/**
 * Undoes the line wrapping of terminal output.
 * @param {string} text
 * @returns {string}
 */
const inOneLine = (text) => text.replace(/\s+/g, ' ');

/**
 * Runs `redis-native` as a user would, but without a terminal on stdin.
 * @param {string[]} args
 * @param {{cwd?: string, env?: Record<string, string>}} [options] `env` is added to a bare environment
 * @returns {Promise<{code: number | string, stdout: string, stderr: string}>}
 */
function runCommand(args, { cwd, env = {} } = {}) {
  return new Promise((resolve) => {
    const options = { cwd, env: { ...bareEnvironment(), ...env } };
    const child = execFile(process.execPath, [COMMAND, ...args], options, (error, stdout, stderr) => {
      resolve({ code: error ? (error.code ?? error.signal) : 0, stdout, stderr });
    });
    child.stdin.end();
  });
}

module.exports = { BIN, inOneLine, runCommand };
