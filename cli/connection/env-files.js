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
 * Parses a text as `node --env-file` does.
 * @param {string} text
 * @returns {Record<string, string>}
 */
function parseEnv(text) {
  if (util.parseEnv) return /** @type {Record<string, string>} */ (util.parseEnv(text));
  if (text === '') return {};

  // Node.js before 20.12 has the parser only as an option. NODE_OPTIONS is set so that the file cannot load code.
  // That option may need a relative path. It can open the pipe from `cat`, but not the socket of a child's input.
  const script = 'cat | env -i NODE_OPTIONS= "$0" --env-file=dev/stdin -p "JSON.stringify(process.env)"';
  const args = ['-c', script, process.execPath];
  return JSON.parse(execFileSync('/bin/sh', args, { cwd: '/', input: text, encoding: 'utf8' }));
}

/** @param {string} file */
const readEnvFile = (file) => parseEnv(readSettingsFile(file).toString());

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

module.exports = { parseEnv, readEnvFile, withAppCredentials };
