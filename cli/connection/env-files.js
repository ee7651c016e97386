'use strict';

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
const parseEnv = (text) => /** @type {Record<string, string>} */ (util.parseEnv(text));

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
