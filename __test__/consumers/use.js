'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { run, write } = require('./project');

/** @typedef {import('./index').Context} Context */

const NAME = '@jambonz/redis-native';
const NODE = process.execPath;

/** @param {string} root of the repository @returns {NodeJS.ProcessEnv} */
const compiling = (root) => ({
  CARGO_TARGET_DIR: path.join(root, 'target', 'consumers'),
  CARGO_PROFILE_RELEASE_LTO: 'off',
  CARGO_PROFILE_RELEASE_OPT_LEVEL: '0',
  CARGO_PROFILE_RELEASE_CODEGEN_UNITS: '16'
});

/**
 * An app's helpers and client, and the operator's command.
 * @param {string} folder of a project in which the package is installed
 * @param {Pick<Context, 'servers' | 'version'>} context
 * @param {{name?: string, runner?: string[]}} [how] `runner`: what runs a script of the project
 */
async function use(folder, { servers, version }, { name = NAME, runner = [NODE] } = {}) {
  const { host: address, port } = /** @type {{host: string, port: number}} */ (servers.plain);
  write(folder, 'everyday.js', fs.readFileSync(require.resolve('./everyday'), 'utf8'));
  assert.match(await run(folder, [...runner, 'everyday.js', name, address, String(port)]), /^works$/m);
  const command = path.join(folder, 'node_modules', '.bin', 'redis-native');
  assert.equal((await run(folder, [command, '--version'])).trim(), version);
  const env = { JAMBONES_REDIS_HOST: address, JAMBONES_REDIS_PORT: String(port) };
  assert.match(await run(folder, [command, 'doctor'], env), new RegExp(`:${port}`));
}

module.exports = { compiling, use };
