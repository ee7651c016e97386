'use strict';

// After a reboot, pm2 starts the apps with the variables in its saved process list, not with those in their
// configuration file.

const { serversIn } = require('../connection/configuration');
const { processIds, sharesNamespace } = require('../shared/processes');
const {
  isStartedByPm2,
  nodeArgsIn,
  pm2NodeArgsOf,
  savedEntryOf,
  variablesOf
} = require('./running-app/pm2-process');
const { connectionVariables, differingNames, envFilesIn } = require('./running-app/settings');
const { noteIfSkipped } = require('./skipped-files');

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
 * @returns {Promise<OutdatedPm2App[]>} the apps of this deployment whose saved Redis variables differ from the running
 *   ones
 */
async function findOutdatedPm2Apps(facts, pid) {
  /** @type {Map<string, OutdatedPm2App>} */
  const outdated = new Map();
  // The examined process may be a child of the one that pm2 started, as with `npm start`.
  const examinedPidFile = pid && variablesOf(pid).pm_pid_path;

  const compared = processIds()
    .filter(isStartedByPm2)
    .map(async (id) => {
      const env = variablesOf(id);
      const { list, entry } = await savedEntryOf(id);

      // pm2 applies `env` on top of the entry when it starts the app.
      const saved = comparable({ ...entry, ...entry?.env }, nodeArgsIn(entry));
      const isInDeployment = [connectionVariables(env), saved].some((one) => usesDeployment(one, facts));
      const isExamined = examinedPidFile && env.pm_pid_path === examinedPidFile;
      if (!isExamined && !(isInDeployment && sharesNamespace(id, 'net'))) return;

      noteIfSkipped(list);
      if (!entry) return;

      const variables = differingNames(comparable(env, await pm2NodeArgsOf(id)), saved).sort();
      return variables.length > 0 ? { name: env.name, file: list.file, variables } : undefined;
    });

  for (const app of await Promise.all(compared)) if (app) outdated.set(`${app.file} ${app.name}`, app);
  return [...outdated.values()];
}

module.exports = { findOutdatedPm2Apps };
