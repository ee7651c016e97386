'use strict';

// Findings about the app's variables. `unknown-variable` is a failure if the misspelled name may keep the app from
// connecting, and `apps-user` if that user is disabled. Otherwise both are warnings.

const { describeUnknownVariable } = require('../../lib/helpers/diagnostics/variables');
const { describeUnpaired } = require('../../lib/options/environment/tls');
const { toText } = require('../shared/address');
const { appFailure, ok, warning } = require('./finding');
const { counted } = require('../terminal/text');

/** @typedef {import('../connection/types').ConfigurationFacts} ConfigurationFacts */
/** @typedef {import('./types').Finding} Finding */

/** @type {Record<string, string>} */
const LOGINS = {
  login: ", with the apps' credentials from ./app.env",
  rights:
    ', with the permissions of the user app (run doctor in the folder of app.env to test its password too)'
};

/** @param {ConfigurationFacts} facts */
function summary({ mode, sentinels, masterName, node, tls, sentinelTls, variables, appsUser, isProxy }) {
  let encrypted = tls ? 'TLS on' : 'TLS off';
  if (tls && mode === 'sentinel' && !sentinelTls) encrypted = 'TLS on for the data nodes only';

  if (mode === 'sentinel') {
    return ok(
      'configuration',
      `${counted(sentinels.length, 'Sentinel')}, master "${masterName}", ${encrypted}${LOGINS[appsUser ?? ''] ?? ''}`
    );
  }

  const where = `${isProxy ? 'the proxy' : 'standalone Redis'} at ${toText(/** @type {import('../shared/types').Address} */ (node))}, ${encrypted}`;
  if (Object.keys(variables).length > 0) return ok('configuration', where);
  return warning(
    'nothing-configured',
    `no JAMBONES_REDIS_* variable is set: ${where}`,
    "Run doctor with the environment of the app, or with --pid and the app's process id."
  );
}

/**
 * @param {ConfigurationFacts} facts
 * @returns {Finding[]}
 */
function checkAppsUser({ appsUser }) {
  if (appsUser === 'disabled')
    return [
      appFailure(
        'apps-user',
        'the ACL user app, which the apps use, is disabled',
        'Run ACL SETUSER app on for each node, and enable the user in its redis.conf.'
      )
    ];
  if (appsUser !== 'untested') return [];
  return [
    warning(
      'apps-user',
      "doctor ran with the operator's credentials, so the apps' user was not tested",
      "Run doctor in the folder of app.env, in a shell without operator.env, or with --pid and an app's process id."
    )
  ];
}

/** The variables that affect whether an app can connect. */
const FOR_CONNECTING = /HOST|PORT|SENTINELS|MASTER_NAME|USERNAME|PASSWORD|TLS|NAT_MAP/;

/**
 * @param {ConfigurationFacts} facts
 * @param {boolean} cannotConnect whether doctor's client failed to connect
 * @returns {Finding[]} a misspelling is a failure if it explains the failed connection
 */
function checkNames({ unknown, variables }, cannotConnect) {
  return unknown.map(({ variable, meant }) => {
    const isMissing = meant !== undefined && !(meant in variables);
    const isCause = cannotConnect && isMissing && FOR_CONNECTING.test(meant);
    const advice = isMissing
      ? `Rename it to ${meant}, and restart the app.`
      : 'Remove it, or correct its name.';
    return (isCause ? appFailure : warning)(
      'unknown-variable',
      describeUnknownVariable({ variable, meant }),
      advice
    );
  });
}

/**
 * @param {ConfigurationFacts} facts
 * @returns {Finding[]}
 */
function checkUnused({ unused, mode }) {
  if (unused.length === 0) return [];
  const because =
    mode === 'sentinel' ? 'JAMBONES_REDIS_SENTINELS is set' : 'JAMBONES_REDIS_SENTINELS is not set';
  const advice =
    mode === 'sentinel'
      ? 'Remove these variables. ' +
        'With Sentinels, the password of the data nodes is in ' +
        'JAMBONES_REDIS_SENTINEL_PASSWORD or JAMBONES_REDIS_SENTINEL_PASSWORD_FILE.'
      : 'Remove these variables, or set JAMBONES_REDIS_SENTINELS.';
  return [warning('unused-variables', `${unused.join(', ')}: ignored, because ${because}`, advice)];
}

/**
 * @param {ConfigurationFacts} facts
 * @returns {Finding[]}
 */
function checkTlsSwitch({ tls, tlsFiles }) {
  if (tls || !tlsFiles) return [];
  return [
    warning(
      'tls-switched-off',
      'JAMBONES_REDIS_TLS_* variables are set, but ENABLE_JAMBONES_REDIS_TLS is off: all traffic is in plain text',
      'Set ENABLE_JAMBONES_REDIS_TLS=1, or remove these variables.'
    )
  ];
}

/**
 * @param {ConfigurationFacts} facts
 * @returns {Finding[]}
 */
function checkTlsPair({ unpaired }) {
  if (!unpaired) return [];
  return [
    warning(
      'tls-pair-incomplete',
      describeUnpaired(unpaired),
      `If the server requires a client certificate, set both variables. Otherwise, remove ${unpaired}. ` +
        'A certificate that the client should trust belongs in JAMBONES_REDIS_TLS_CA_FILE.'
    )
  ];
}

/**
 * @param {import('../facts/types').Facts} facts
 * @returns {Finding[]}
 */
function checkConfiguration({ configuration: facts, client }) {
  const problems = facts.problems.map(({ variable, message }) =>
    appFailure(
      'invalid-variable',
      message,
      `Correct ${variable}: an app with this environment does not start.`
    )
  );

  const understood = facts.node || facts.masterName ? [summary(facts)] : [];
  const names = checkNames(facts, client?.readyAfter === undefined);

  return [
    ...names,
    ...problems,
    ...understood,
    ...checkAppsUser(facts),
    ...checkUnused(facts),
    ...checkTlsSwitch(facts),
    ...checkTlsPair(facts)
  ];
}

module.exports = { checkConfiguration };
