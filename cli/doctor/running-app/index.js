'use strict';

// Gives doctor the view of a running app. Only the settings that affect a connection are taken over: doctor may run
// as root, so it must not load what the app's NODE_OPTIONS or LD_PRELOAD name.

const { spawn, spawnSync } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { cleanValue } = require('../../../lib/options/environment/read');
const { sharesNamespace } = require('../../shared/processes');
const { locate, sharesFileSystem } = require('./file-system');
const { findApp } = require('./find-app');
const { findOtherLibrary } = require('./library');
const { readAsOriginal } = require('./original-reading');
const { isRedisVariable, settingsOf } = require('./settings');

/**
 * @typedef {object} RunningApp
 * @property {string} pid
 * @property {import('./settings').Settings} settings
 * @property {Record<string, string>} variables those that doctor takes over, with paths that it can read
 * @property {Record<string, string>} variablesAfterSwap the same, with those that realtimedb-helpers ignores
 * @property {string[]} nodeFlags the options of Node.js that affect a connection
 * @property {import('../../facts/types').AppLibrary} [library] if the app does not run this package
 */

/** Node.js reads these variables only when it starts. */
const STARTUP_VARIABLES = ['NODE_EXTRA_CA_CERTS', 'NODE_USE_SYSTEM_CA', 'SSL_CERT_FILE', 'SSL_CERT_DIR'];
const PATH_VARIABLE = /_(?:FILE|DIR|CERTS)$/;
const CONNECTION_FLAG = /^--(?:use-(?:openssl|system|bundled)-ca|dns-result-order=\w+)$/;

/** @param {string} name */
const isAdopted = (name) =>
  isRedisVariable(name) || STARTUP_VARIABLES.includes(name) || name === 'NODE_TLS_REJECT_UNAUTHORIZED';

/** @param {string[]} nodeArgs */
const connectionFlagsIn = (nodeArgs) =>
  nodeArgs.map((arg) => arg.replaceAll('_', '-')).filter((arg) => CONNECTION_FLAG.test(arg));

/**
 * @param {string} pid
 * @param {string} value of a variable that names a file
 * @returns {string} the value with which doctor reads the same file as the app
 */
function readablePath(pid, value) {
  const file = cleanValue(value).replace(/^file:\/\//, '');
  if (file === '' || (sharesFileSystem(pid) && path.isAbsolute(file))) return value;
  const located = locate(pid, file);
  // If the file exists for neither process, the error should show the value as it was written.
  return fs.existsSync(located) || fs.existsSync(file) ? located : value;
}

/**
 * @param {string} givenPid of an app or of its launcher
 * @returns {Promise<RunningApp>}
 */
async function inspectApp(givenPid) {
  const pid = await findApp(givenPid);
  const settings = await settingsOf(pid);
  const adopted = Object.entries(settings.env).filter(([name]) => isAdopted(name));
  const variables = Object.fromEntries(
    adopted.map(([name, value]) => [name, PATH_VARIABLE.test(name) ? readablePath(pid, value) : value])
  );

  const state = findOtherLibrary({ pid, settings });
  const original = readAsOriginal(variables);
  return {
    pid,
    settings,
    variables: state === 'original' ? original.variables : variables,
    variablesAfterSwap: variables,
    nodeFlags: connectionFlagsIn(settings.nodeArgs),
    library: state && { state, ...original.differences }
  };
}

/**
 * @param {RunningApp} app
 * @returns {NodeJS.ProcessEnv} the environment of this process, with the app's connection settings instead of its own
 */
function environmentFor(app) {
  const own = Object.entries(process.env).filter(([name]) => !isAdopted(name) && name !== 'NODE_OPTIONS');
  return { ...Object.fromEntries(own), ...app.variables };
}

/**
 * @param {string} pid
 * @returns {string[]} the command prefix that enters its network namespace; empty if that is unnecessary or
 *   impossible
 */
function enterNetwork(pid) {
  if (sharesNamespace(pid, 'net')) return [];
  const option = `--net=/proc/${pid}/ns/net`;
  return spawnSync('nsenter', [option, 'true']).status === 0 ? ['nsenter', option] : [];
}

/**
 * @param {RunningApp} app
 * @returns {string[] | undefined} the command that starts Node.js like the app, if this process was started otherwise
 */
function restartCommand({ pid, variables, nodeFlags }) {
  const flags = nodeFlags.filter((flag) => process.allowedNodeEnvironmentFlags.has(flag));
  const ownFlags = connectionFlagsIn([
    ...(process.env.NODE_OPTIONS?.split(/\s+/) ?? []),
    ...process.execArgv
  ]);
  const prefix = enterNetwork(pid);
  const isSame =
    prefix.length === 0 &&
    flags.join() === ownFlags.join() &&
    STARTUP_VARIABLES.every((name) => variables[name] === process.env[name]);
  return isSame ? undefined : [...prefix, process.execPath, ...flags];
}

/**
 * Gives this process the app's settings. Settings that apply only at startup need a new process, so in that case
 * the whole command runs again as a child.
 * @param {RunningApp} app
 * @returns {Promise<number | undefined>} the child's exit code, or undefined if this process should continue
 */
async function adoptProcessEnv(app) {
  const command = restartCommand(app);
  const env = environmentFor(app);
  if (!command) {
    process.env = env;
    return undefined;
  }

  const [program, ...args] = command;
  const child = spawn(program, [...args, ...process.argv.slice(1)], { env, stdio: 'inherit' });
  for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM']))
    process.on(signal, () => child.kill(signal));
  const [code] = await once(child, 'exit');
  return code ?? 2;
}

module.exports = { adoptProcessEnv, inspectApp };
