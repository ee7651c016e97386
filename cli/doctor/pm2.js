'use strict';

// After a reboot, pm2 starts the apps with the variables in its saved process list, not with those in their
// configuration file.

const fs = require('node:fs');
const path = require('node:path');
const { serversIn } = require('../connection/configuration');
const { ifReadable, parentOf, processIds, sharesNamespace } = require('../shared/processes');
const { locate } = require('./running-app/file-system');
const {
  connectionVariables,
  differingNames,
  envFilesIn,
  startupSettings
} = require('./running-app/settings');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('../facts/types').OutdatedPm2App} OutdatedPm2App */

/**
 * @param {Record<string, unknown>} env
 * @param {string[]} nodeArgs
 * @returns {Record<string, string>} the Redis variables, and the files that may supply more of them
 */
function comparable(env, nodeArgs) {
  const files = [...new Set(envFilesIn(nodeArgs).map(({ file }) => file))].join();
  return { ...connectionVariables(env), ...(files && { '--env-file': files }) };
}

/**
 * @param {string} pid
 * @returns {{name: string, file: string, running: Record<string, string>, saved: Record<string, string>} | undefined}
 *   undefined unless pm2 runs this process and has saved it
 */
function readSavedApp(pid) {
  const { env } = startupSettings(pid);
  const { name, pm_id: id, PM2_HOME: home = path.join(env.HOME ?? '/', '.pm2') } = env;
  // A process that the app itself has started inherits these variables, and may have more.
  if (id === undefined || startupSettings(parentOf(pid)).env.pm_id === id) return undefined;

  const file = env.PM2_DUMP_FILE_PATH ?? path.join(home, 'dump.pm2');
  const list = ifReadable(() => JSON.parse(fs.readFileSync(locate(pid, file), 'utf8')));
  const entry = Array.isArray(list) ? list.find((app) => app?.name === name) : undefined;
  if (!entry) return undefined;

  // pm2 applies `env` on top of the entry when it starts the app.
  const saved = comparable({ ...entry, ...entry.env }, [entry.node_args ?? []].flat().map(String));
  return { name, file, running: comparable(env, env.node_args?.split(',') ?? []), saved };
}

/**
 * @param {Record<string, string>} variables of an app
 * @param {Facts} facts
 * @returns {boolean} whether they name one of the examined servers
 */
function usesDeployment(variables, { sentinels, nodes }) {
  // While an app moves to Sentinels, it may have both kinds of variables.
  const addresses = [...serversIn(variables), ...serversIn({ ...variables, JAMBONES_REDIS_SENTINELS: '' })];
  return [...sentinels, ...nodes].some(({ address }) => addresses.includes(address));
}

/**
 * @param {Facts} facts
 * @param {string} [pid] of the examined app, which is always compared
 * @returns {OutdatedPm2App[]} the apps of this deployment whose saved Redis variables differ from the running ones
 */
function findOutdatedPm2Apps(facts, pid) {
  /** @type {Map<string, OutdatedPm2App>} */
  const outdated = new Map();

  // The examined process may be a child of the one that pm2 started, as with `npm start`.
  const pidFile = pid && startupSettings(pid).env.pm_pid_path;
  const isExaminedApp = (/** @type {string} */ id) =>
    pidFile && startupSettings(id).env.pm_pid_path === pidFile;

  for (const id of processIds()) {
    const app = readSavedApp(id);
    if (!app) continue;
    const { name, file, running, saved } = app;
    const isInDeployment = usesDeployment(running, facts) || usesDeployment(saved, facts);
    const isRelevant = isExaminedApp(id) || (isInDeployment && sharesNamespace(id, 'net'));
    const variables = differingNames(running, saved).sort();
    if (isRelevant && variables.length > 0) outdated.set(`${file} ${name}`, { name, file, variables });
  }
  return [...outdated.values()];
}

module.exports = { findOutdatedPm2Apps };
