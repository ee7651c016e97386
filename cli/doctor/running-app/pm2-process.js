'use strict';

// What pm2 has done to start a process.

const fs = require('node:fs');
const path = require('node:path');
const { commandLineOf, environmentOf, ifReadable, parentOf } = require('../../shared/processes');
const { locate } = require('./file-system');
const { listPm2Apps } = require('./pm2-daemon');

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
 * @param {string} pid of an app under pm2
 * @returns {{file: string, entry?: Record<string, any>}} the list that `pm2 save` writes, and the app's entry in it
 */
function savedEntryOf(pid) {
  const env = variablesOf(pid);
  const file = env.PM2_DUMP_FILE_PATH ?? path.join(homeOf(env), 'dump.pm2');
  const list = ifReadable(() => JSON.parse(fs.readFileSync(locate(pid, file), 'utf8')));
  return { file, entry: Array.isArray(list) ? list.find((app) => app?.name === env.name) : undefined };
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
  const apps = await listPm2Apps(locate(pid, env.PM2_DAEMON_RPC_PORT ?? path.join(homeOf(env), 'rpc.sock')));
  const running = apps.find(({ name, pm_id: id }) => name === env.name && String(id) === env.pm_id);
  return nodeArgsIn(running ?? savedEntryOf(pid).entry);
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
