'use strict';

// Reconstructs the Redis settings of a running Node.js process.

const path = require('node:path');
const { printableName } = require('../../../lib/options/environment/read');
const { setVariables } = require('../../connection/configuration');
const { parseEnv } = require('../../connection/env-files');
const { commandLineOf, environmentOf, ifReadable, parentOf, startTimeOf } = require('../../shared/processes');
const { isMissing, readFileAs, workingDirectoryOf } = require('../process-files');
const { parseNodeCommand } = require('./node-command');
const { isClusterWorker, isLoadedByPm2, pm2NodeArgsOf, variablesOf } = require('./pm2-process');

/**
 * @typedef {object} Settings
 * @property {Record<string, string>} env all variables, including those from pm2 and `--env-file`
 * @property {string[]} nodeArgs the options of Node.js, in the order in which it applies them
 * @property {string[]} staleEnvFiles the `--env-file` files that have changed or disappeared since the start
 * @property {(import('../process-files').ProcessFile & {given: string})[]} unreadEnvFiles those whose variables are
 *   unknown
 */

/** Covers the rounding of the start time of a process. */
const START_TIME_TOLERANCE_MS = 1000;

/**
 * Includes misspelt names, which doctor reports.
 * @param {string} name
 */
const isRedisVariable = (name) => /JAMBON\w*_(?:R|ER|MAX_CALL)|REDIS/i.test(name);

/**
 * @param {Record<string, unknown>} env
 * @returns {Record<string, string>} the variables that decide how an app connects, except empty ones
 */
function connectionVariables(env) {
  const entries = Object.entries(env).map(([name, value]) => [name, String(value)]);
  const plain = Object.entries(setVariables(Object.fromEntries(entries)));
  const relevant = plain.filter(([name]) => /^(?:ENABLE_)?JAMBONES_REDIS_/.test(name));
  return Object.fromEntries(relevant.map(([name, value]) => [printableName(name), value]));
}

/**
 * @param {Record<string, string>} a
 * @param {Record<string, string>} b
 * @returns {string[]} the names of the variables that differ
 */
const differingNames = (a, b) => Object.keys({ ...a, ...b }).filter((name) => a[name] !== b[name]);

/**
 * @param {string[]} nodeArgs
 * @returns {{file: string, isOptional: boolean}[]}
 */
const envFilesIn = (nodeArgs) =>
  nodeArgs.flatMap((arg, i) => {
    const match = /^--env-file(-if-exists)?(?:=(.*))?$/.exec(arg);
    return match ? { file: match[2] ?? nodeArgs[i + 1] ?? '', isOptional: Boolean(match[1]) } : [];
  });

/**
 * @param {string} pid
 * @returns {Promise<Settings>}
 */
async function settingsOf(pid) {
  const pm2Args = isLoadedByPm2(pid) ? await pm2NodeArgsOf(pid) : [];
  const args = [...pm2Args, ...commandLineOf(pid).slice(1)];

  const fromFiles = {};
  const staleEnvFiles = [];
  const unreadEnvFiles = [];
  // Unlike its other options, Node.js finds this one also after the script.
  for (const { file, isOptional } of envFilesIn(args)) {
    // A cluster worker starts in the working directory of pm2, and moves to that of the app later.
    const named = isClusterWorker(pid) ? path.resolve(workingDirectoryOf(parentOf(pid)), file) : file;
    const result = await readFileAs(pid, named, { mayBePipe: true });
    if (isOptional && isMissing(result)) continue;

    const { content, modifiedAt = 0 } = result;
    const variables = content && ifReadable(() => parseEnv(content.toString()));
    Object.assign(fromFiles, variables);
    if (!variables) unreadEnvFiles.push({ ...result, given: file });
    if (isMissing(result) || modifiedAt > startTimeOf(pid) + START_TIME_TOLERANCE_MS)
      staleEnvFiles.push(file);
  }

  // As in Node.js, a variable of the environment takes precedence over the files.
  /** @type {Record<string, string>} */
  const env = { ...fromFiles, ...variablesOf(pid) };
  // In cluster mode, pm2 sets the app's variables only after Node.js has read NODE_OPTIONS.
  const { NODE_OPTIONS = '' } = { ...fromFiles, ...environmentOf(pid) };
  const nodeArgs = [...NODE_OPTIONS.split(/\s+/), ...parseNodeCommand(args).options];
  return { env, nodeArgs, staleEnvFiles, unreadEnvFiles };
}

module.exports = {
  connectionVariables,
  differingNames,
  envFilesIn,
  isRedisVariable,
  settingsOf
};
