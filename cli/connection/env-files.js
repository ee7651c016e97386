'use strict';

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const util = require('node:util');
const { normalizeNames } = require('../../lib/options/environment/read');
const { readSettingsFile } = require('../shared/settings-file');
const { serversIn } = require('./configuration');

/** The file with the apps' variables, in the folder that `setup` writes. */
const APP_ENV = 'app.env';
const CREDENTIALS = /^JAMBONES_REDIS_SENTINEL_(?:SERVER_)?(?:USERNAME|PASSWORD(?:_FILE)?)$/;

/**
 * Parses a file as `node --env-file` does.
 * @param {string} file
 * @returns {Record<string, string>}
 */
function readEnvFile(file) {
  const text = readSettingsFile(file).toString();
  if (util.parseEnv) return /** @type {Record<string, string>} */ (util.parseEnv(text));
  // Node.js before 20.12 has the parser only as an option. NODE_OPTIONS is set so that the file cannot load code.
  const args = [`--env-file=${file}`, '-p', 'JSON.stringify(process.env)'];
  return JSON.parse(execFileSync(process.execPath, args, { env: { NODE_OPTIONS: '' }, encoding: 'utf8' }));
}

/**
 * Replaces the credentials in an environment with those of app.env in the current folder.
 * @param {NodeJS.ProcessEnv} env
 * @returns {NodeJS.ProcessEnv | undefined} undefined if the file is missing or belongs to another deployment
 */
function withAppCredentials(env) {
  try {
    fs.accessSync(APP_ENV, fs.constants.R_OK);
  } catch {
    return undefined;
  }
  const file = normalizeNames(readEnvFile(APP_ENV));
  if (serversIn(file).join() !== serversIn(env).join()) return undefined;
  return Object.fromEntries([
    ...Object.entries(normalizeNames(env)).filter(([name]) => !CREDENTIALS.test(name)),
    ...Object.entries(file).filter(([name]) => CREDENTIALS.test(name))
  ]);
}

module.exports = { readEnvFile, withAppCredentials };
