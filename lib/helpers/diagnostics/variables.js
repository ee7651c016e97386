'use strict';

const { editDistance } = require('../../options/check-options');
const { normalizeNames } = require('../../options/environment/read');
const { TUNING } = require('../../options/environment/tuning');

/**
 * The variables that an app reads, and the mode in which each applies.
 * `__test__/doctor/configuration.test.js` checks that the list is complete.
 * @type {Record<string, {mode: 'both' | 'sentinel' | 'standalone', secret?: boolean}>}
 */
const VARIABLES = {
  JAMBONES_REDIS_HOST: { mode: 'standalone' },
  JAMBONES_REDIS_PORT: { mode: 'standalone' },
  JAMBONES_REDIS_USERNAME: { mode: 'standalone' },
  JAMBONES_REDIS_PASSWORD: { mode: 'standalone', secret: true },
  JAMBONES_REDIS_PASSWORD_FILE: { mode: 'standalone' },
  JAMBONES_REDIS_SENTINELS: { mode: 'sentinel' },
  JAMBONES_REDIS_SENTINEL_MASTER_NAME: { mode: 'sentinel' },
  JAMBONES_REDIS_SENTINEL_USERNAME: { mode: 'sentinel' },
  JAMBONES_REDIS_SENTINEL_PASSWORD: { mode: 'sentinel', secret: true },
  JAMBONES_REDIS_SENTINEL_PASSWORD_FILE: { mode: 'sentinel' },
  JAMBONES_REDIS_SENTINEL_SERVER_USERNAME: { mode: 'sentinel' },
  JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD: { mode: 'sentinel', secret: true },
  JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD_FILE: { mode: 'sentinel' },
  ENABLE_JAMBONES_REDIS_TLS: { mode: 'both' },
  JAMBONES_REDIS_TLS_CA_FILE: { mode: 'both' },
  JAMBONES_REDIS_TLS_KEY_FILE: { mode: 'both' },
  JAMBONES_REDIS_TLS_CERT_FILE: { mode: 'both' },
  JAMBONES_REDIS_TLS_SERVERNAME: { mode: 'both' },
  JAMBONES_REDIS_SENTINEL_TLS: { mode: 'sentinel' },
  .../** @type {Record<string, {mode: 'both'}>} */ (
    Object.fromEntries(Object.keys(TUNING).map((name) => [name, { mode: 'both' }]))
  ),
  JAMBONES_REDIS_QUEUE_PUT_BACK: { mode: 'both' },
  JAMBONES_MAX_CALL_LIFETIME: { mode: 'both' },
  JAMBONES_MAX_CALL_LIFETIME_AFTER_COMPLETED: { mode: 'both' }
};

/**
 * Older jambonz apps and other jambonz programs use these names.
 * @type {Record<string, string>}
 */
const OTHER_SPELLINGS = {
  JAMBONES_REDIS_SENTINEL_SENTINAL_PASSWORD: 'JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD',
  JAMBONES_REDIS_USE_TLS: 'ENABLE_JAMBONES_REDIS_TLS',
  JAMBONES_REDIS_TLS: 'ENABLE_JAMBONES_REDIS_TLS'
};

/**
 * @param {string} variable
 * @returns {string | undefined} the closest known name, if it is within two typing errors
 */
function closestVariable(variable) {
  const known = Object.keys(VARIABLES).map((name) => ({ name, edits: editDistance(variable, name) }));
  const [best] = known.sort((a, b) => a.edits - b.edits);
  return OTHER_SPELLINGS[variable] ?? (best.edits <= 2 ? best.name : undefined);
}

/** Kubernetes sets variables for each service, for example JAMBONES_REDIS_SERVICE_HOST. */
const KUBERNETES_SERVICE_VARIABLE = /_SERVICE_(?:HOST|PORT)|_PORT_\d+_/;

/**
 * Returns the variables that look like Redis settings of jambonz but are not read.
 * @param {NodeJS.ProcessEnv} env
 */
const unknownVariables = (env) =>
  Object.keys(normalizeNames(env))
    .filter((name) => /^\w*(?:REDIS|JAMBON\w*_(?:R|ER|MAX_CALL))\w*$/i.test(name))
    .filter((name) => !(name in VARIABLES) && !KUBERNETES_SERVICE_VARIABLE.test(name))
    .map((variable) => ({ variable, meant: closestVariable(variable.toUpperCase()) }))
    .filter(({ variable, meant }) => meant || /JAMBON[A-Z]*_(?:REDIS|MAX_CALL_LIFETIME)/.test(variable));

/** @param {{variable: string, meant?: string}} unknown */
const describeUnknownVariable = ({ variable, meant }) =>
  `${variable} is set, but jambonz does not read it${meant ? `; did you mean ${meant}?` : ''}`;

module.exports = { VARIABLES, describeUnknownVariable, unknownVariables };
