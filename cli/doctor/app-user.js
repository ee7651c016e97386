'use strict';

// operator.env replaces the apps' credentials with the operator's. Doctor still has to test the apps' user.

const { fromText } = require('../shared/address');
const { withAppCredentials } = require('../connection/env-files');
const { collect } = require('../facts');
const { tryCommandsOf } = require('../facts/command-test');
const { readConfiguration } = require('../connection/configuration');
const { dial, nodeAccess } = require('../connection/dial');
const { readOrSkip } = require('./skipped-files');

/** @import { AppOptions } from '../connection/types' */

/** These names come from the templates in docs/operations. */
const OPERATOR = 'operator';
const APP = 'app';

/**
 * @param {import('../facts/types').NodeFacts} master receives the permissions of the apps' user
 * @param {AppOptions} options of the operator
 * @returns {Promise<import('../connection/types').AppsUser>}
 */
async function askAcl(master, options) {
  const { client } = await dial({ ...fromText(master.address), ...nodeAccess(options) });
  if (!client) return 'untested';
  try {
    /** @type {any[] | null} */
    const user = await client.call('acl', 'getuser', APP);
    if (user?.[user.indexOf('flags') + 1].includes('off')) return 'disabled';
    Object.assign(master, await tryCommandsOf(client, APP, options));
    return 'rights';
  } catch {
    return 'untested';
  } finally {
    client.disconnect();
  }
}

/**
 * Like `collect`, but tests the apps' user even if the environment has the operator's credentials.
 * @type {typeof collect}
 */
async function collectForApps(env, tell) {
  const given = readConfiguration(env).options;
  if (!given?.sentinels || given.username !== OPERATOR) return collect(env, tell);
  const ofApps = readOrSkip(() => withAppCredentials(env));
  const { facts, options } = await collect(ofApps ?? env, tell, undefined, given);
  const master = facts.nodes.find(({ role }) => role === 'master');
  facts.configuration.appsUser = ofApps ? 'login' : master && (await askAcl(master, given));
  return { facts, options };
}

module.exports = { collectForApps };
