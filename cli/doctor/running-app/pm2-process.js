'use strict';

// What pm2 has done to start a process.

const path = require('node:path');
const { commandLineOf, environmentOf, ifReadable, parentOf } = require('../../shared/processes');
const { LARGE_FILE_MIB, jsonIn, readFileAs } = require('../process-files');

/** @import { Options, ProcessFile } from '../process-files' */

/**
 * @param {string} pid
 * @returns {Record<string, string>} its variables, including those that pm2 passes as JSON in cluster mode
 */
function variablesOf(pid) {
  const { pm2_env: json, ...env } = environmentOf(pid);
  const passed = ifReadable(() => JSON.parse(json)) ?? {};
  for (const [name, value] of Object.entries(passed)) env[name] = String(value);
  return env;
}

/** @param {string} pid */
const isClusterWorker = (pid) => environmentOf(pid).pm2_env !== undefined;

/**
 * A process that the app itself has started inherits pm2's variables.
 * @param {string} pid
 */
function isStartedByPm2(pid) {
  const { pm_id: id } = variablesOf(pid);
  return id !== undefined && variablesOf(parentOf(pid)).pm_id !== id;
}

/**
 * pm2 starts Node.js with `node_args` and a script of its own, which loads the app and overwrites the command line. A
 * worker of node:cluster runs that script again. An app under npm or a shell has neither the script nor `node_args`.
 * @param {string} pid
 */
function isLoadedByPm2(pid) {
  const { exec_interpreter: interpreter = '', pm_exec_path: script, PROCESS_TITLE } = variablesOf(pid);
  if (isStartedByPm2(pid)) return isClusterWorker(pid) || interpreter.endsWith('node');
  const [title = '', ...args] = commandLineOf(pid);
  if (script === undefined || args.length > 0) return false;
  // A long title is cut off.
  return title === PROCESS_TITLE || (title.startsWith('node /') && `node ${script}`.startsWith(title));
}

/** @param {Record<string, string>} env of an app */
const homeOf = (env) => env.PM2_HOME ?? path.join(env.HOME ?? '/', '.pm2');

/**
 * A daemon may start its apps as another user. If the daemon itself names the same file, its permissions apply.
 * @param {string} pid of an app under pm2
 * @param {string} variable that overrides the path
 * @param {string} name of the file in pm2's folder
 * @param {Options} options
 */
function readPm2File(pid, variable, name, options) {
  const parent = parentOf(pid);
  const [file, ofParent] = [pid, parent]
    .map(variablesOf)
    .map((env) => env[variable] ?? path.join(homeOf(env), name));
  const isOfDaemon = file === ofParent && commandLineOf(parent)[0]?.startsWith('PM2 ');
  return readFileAs(isOfDaemon ? parent : pid, file, options);
}

/**
 * @param {string} pid of an app under pm2
 * @returns {Promise<{list: ProcessFile, entry?: Record<string, any>}>} the list that `pm2 save` writes, and the app's
 *   entry in it
 */
async function savedEntryOf(pid) {
  const { name } = variablesOf(pid);
  const list = await readPm2File(pid, 'PM2_DUMP_FILE_PATH', 'dump.pm2', { limitMiB: LARGE_FILE_MIB });
  const apps = jsonIn(list);
  return { list, entry: Array.isArray(apps) ? apps.find((app) => app?.name === name) : undefined };
}

/**
 * @param {Record<string, any> | undefined} entry in a list of pm2
 * @returns {string[]}
 */
const nodeArgsIn = (entry) => [entry?.node_args ?? []].flat().map(String);

/**
 * @param {string} pid of an app under pm2
 * @returns {Promise<string[]>} its `node_args`
 */
async function pm2NodeArgsOf(pid) {
  const env = variablesOf(pid);
  if (env.node_args !== undefined) return env.node_args.split(',').filter(Boolean);

  // In fork mode, pm2 7 passes no arrays. Its saved list may be missing or outdated, so it is the second choice.
  const { entries: apps = [] } = await readPm2File(pid, 'PM2_DAEMON_RPC_PORT', 'rpc.sock', {
    kind: 'pm2-socket'
  });
  const running = apps.find(({ name, pm_id: id }) => name === env.name && String(id) === env.pm_id);
  return nodeArgsIn(running ?? (await savedEntryOf(pid)).entry);
}

module.exports = {
  isClusterWorker,
  isLoadedByPm2,
  isStartedByPm2,
  nodeArgsIn,
  pm2NodeArgsOf,
  savedEntryOf,
  variablesOf
};
