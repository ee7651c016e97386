'use strict';

// operator.env puts the operator's login in the place of the apps'. What the operator may do says nothing about them.

const fs = require('node:fs');
const { fromText } = require('../shared/address');
const { withEnvFiles } = require('./running-app');
const { collect } = require('../shared/collect');
const { tryCommandsOf } = require('../shared/collect/command-test');
const { dial, nodeAccess } = require('../shared/dial');

/** The names in docs/operations. */
const [OPERATOR, APP, FILE] = ['operator', 'app', 'app.env'];
const LOGIN = /^JAMBONES_REDIS_SENTINEL_(?:SERVER_)?(?:USERNAME|PASSWORD(?:_FILE)?)$/;

/** @param {NodeJS.ProcessEnv} env @returns {NodeJS.ProcessEnv | undefined} with the login of this deployment's app.env */
function withLoginOfFile(env) {
  try {
    fs.accessSync(FILE, fs.constants.R_OK);
  } catch {
    return undefined;
  }
  const file = withEnvFiles([`--env-file=${FILE}`], {});
  if (file.JAMBONES_REDIS_SENTINELS !== env.JAMBONES_REDIS_SENTINELS) return undefined;
  return Object.fromEntries([
    ...Object.entries(env).filter(([name]) => !LOGIN.test(name)),
    ...Object.entries(file).filter(([name]) => LOGIN.test(name))
  ]);
}

/**
 * @param {import('../shared/types').NodeFacts} master takes the rights of the apps' user
 * @param {any} options of the operator
 * @returns {Promise<import('../shared/types').AppsUser>}
 */
async function askAcl(master, options) {
  const { client } = await dial({ ...fromText(master.address), ...nodeAccess(options) });
  if (!client) return 'untested';
  try {
    const user = await client.call('acl', 'getuser', APP);
    if (user?.[user.indexOf('flags') + 1].includes('off')) return 'disabled';
    Object.assign(master, await tryCommandsOf(client, APP));
    return 'rights';
  } catch {
    return 'untested';
  } finally {
    client.disconnect();
  }
}

/** As `collect`, and for the apps' user even in the shell of the operator. @type {typeof collect} */
async function collectForApps(env, tell, pid) {
  if (pid || env.JAMBONES_REDIS_SENTINEL_USERNAME !== OPERATOR) return collect(env, tell, pid);
  const ofApps = withLoginOfFile(env);
  const { facts, options } = await collect(ofApps ?? env, tell);
  const master = facts.nodes.find(({ role }) => role === 'master');
  facts.configuration.appsUser = ofApps ? 'login' : master && (await askAcl(master, options));
  return { facts, options };
}

module.exports = { collectForApps };
