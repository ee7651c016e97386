'use strict';

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');

/** The file with the apps' variables, in the folder that `setup` writes. */
const APP_ENV = 'app.env';
const CREDENTIALS = /^JAMBONES_REDIS_SENTINEL_(?:SERVER_)?(?:USERNAME|PASSWORD(?:_FILE)?)$/;

/**
 * Applies the `--env-file` flags of a command line. Node.js parses the files, as it does for the app.
 * @param {string[]} commandLine
 * @param {NodeJS.ProcessEnv} env
 * @returns {NodeJS.ProcessEnv}
 */
function withEnvFiles(commandLine, env) {
  const flags = commandLine.flatMap((word, i) => {
    if (!/^--env-file(?:-if-exists)?(?:=|$)/.test(word)) return [];
    return word.includes('=') ? [word] : [`${word}=${commandLine[i + 1]}`];
  });
  if (flags.length === 0) return env;
  const print = ['-p', 'JSON.stringify(process.env)'];
  return JSON.parse(execFileSync(process.execPath, [...flags, ...print], { env, encoding: 'utf8' }));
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
  const file = withEnvFiles([`--env-file=${APP_ENV}`], {});
  if (file.JAMBONES_REDIS_SENTINELS !== env.JAMBONES_REDIS_SENTINELS) return undefined;
  return Object.fromEntries([
    ...Object.entries(env).filter(([name]) => !CREDENTIALS.test(name)),
    ...Object.entries(file).filter(([name]) => CREDENTIALS.test(name))
  ]);
}

module.exports = { withAppCredentials, withEnvFiles };
