'use strict';

const { ConfigurationError, maskedPath } = require('../../lib/options/configuration-error');
const { Redis } = require('../../lib/client/redis');
const {
  withVariableErrors,
  callLifetimes,
  queuePutBack,
  optionsFromEnvironment
} = require('../../lib/options/environment');
const { cleanValue, readFlag, quoteMasked, normalizeNames } = require('../../lib/options/environment/read');
const { CERT_FILE, KEY_FILE } = require('../../lib/options/environment/tls');
const { TUNING } = require('../../lib/options/environment/tuning');
const { VARIABLES, unknownVariables } = require('../../lib/helpers/diagnostics/variables');
const { toText } = require('../shared/address');

/** @import { AppOptions } from './types' */

/** @typedef {Record<string, string | undefined>} Environment */

const MASK = '********';

/** Placeholders for invalid values, so that the other variables are still read in Sentinel mode. */
const PLACEHOLDERS = /** @type {Environment} */ ({
  JAMBONES_REDIS_SENTINELS: 'localhost',
  JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymaster'
});
/** Each of these variables has an effect only together with the other. */
const PAIRS = /** @type {Record<string, string>} */ ({ [CERT_FILE]: KEY_FILE, [KEY_FILE]: CERT_FILE });

/**
 * Collects every configuration error by removing each invalid variable and reading the rest again.
 * @param {Environment} env
 * @param {(env: Environment) => any} read
 */
function readAll(env, read) {
  const rest = { ...env };
  /** @type {import('./types').ConfigurationFacts['problems']} */
  const problems = [];
  for (;;) {
    try {
      return { value: read(rest), problems };
    } catch (error) {
      if (!(error instanceof ConfigurationError)) throw error;

      const { variable, message } = error;
      if (problems.some((problem) => problem.variable === variable)) return { value: undefined, problems };
      problems.push({ variable, message });
      rest[variable] = PLACEHOLDERS[variable];
      if (variable in PAIRS) delete rest[PAIRS[variable]];
    }
  }
}

/**
 * @param {string} variable
 * @param {string} value
 */
const maskedValue = (variable, value) =>
  variable.endsWith('_FILE') ? maskedPath(cleanValue(value)) : quoteMasked(value).slice(1, -1);

/**
 * @param {Environment} given
 * @returns {Record<string, string>} the variables that the client regards as set, with their values as given
 */
function setVariables(given) {
  const isSet = (/** @type {[string, string | undefined]} */ [name, value = '']) =>
    (VARIABLES[name]?.secret ? value : cleanValue(value)) !== '';
  return /** @type {Record<string, string>} */ (
    Object.fromEntries(Object.entries(normalizeNames(given)).filter(isSet))
  );
}

/** @param {Environment} env */
function maskedVariables(env) {
  return Object.fromEntries(
    Object.entries(VARIABLES)
      .filter(([name]) => env[name])
      .map(([name, { secret }]) => [name, secret ? MASK : maskedValue(name, String(env[name]))])
  );
}

/**
 * @param {Environment} env
 * @param {'sentinel' | 'standalone'} mode
 */
function unusedVariables(env, mode) {
  return Object.entries(VARIABLES)
    .filter(([name, variable]) => env[name] && variable.mode !== 'both' && variable.mode !== mode)
    .map(([name]) => name);
}

/**
 * @param {Environment} env
 * @returns {AppOptions} options that the client constructor accepts
 */
function usableOptions(env) {
  const options = optionsFromEnvironment(env);
  const client = withVariableErrors(() => new Redis(options, { lazyConnect: true }));
  client.disconnect();
  // Tuning variables are strings until the constructor has read them.
  const parsed = /** @type {Record<string, any>} */ (client.options);
  for (const name of Object.values(TUNING))
    if (typeof options[name] === 'string') options[name] = parsed[name] ?? options[name];
  return options;
}

/**
 * Reads only the addresses, so it needs none of the files that the other variables name.
 * @param {Environment} given
 * @returns {string[]} the Sentinels, or else the standalone Redis; none if they are unset or invalid
 */
function serversIn(given) {
  const { JAMBONES_REDIS_SENTINELS, JAMBONES_REDIS_HOST, JAMBONES_REDIS_PORT } = setVariables(given);
  if (!JAMBONES_REDIS_SENTINELS && !JAMBONES_REDIS_HOST) return [];
  const env = { ...PLACEHOLDERS, JAMBONES_REDIS_SENTINELS, JAMBONES_REDIS_HOST, JAMBONES_REDIS_PORT };
  const { value, problems } = readAll(env, optionsFromEnvironment);
  return problems.length > 0 ? [] : (value.sentinels ?? [value]).map(toText);
}

/**
 * Reads the environment as an app does. The options contain secrets, and the facts do not.
 * @param {Environment} given
 * @returns {{facts: import('./types').ConfigurationFacts, options?: AppOptions}} `options` is undefined if an app would
 *   not start
 */
function readConfiguration(given) {
  const env = normalizeNames(given);
  const connection = readAll(env, usableOptions);
  const lifetimes = readAll(env, callLifetimes);
  const putBack = readAll(env, queuePutBack);
  const options = connection.problems.length > 0 ? undefined : connection.value;

  const set = setVariables(env);
  // A list that is only whitespace is an error, not a standalone Redis.
  const mode = set.JAMBONES_REDIS_SENTINELS || connection.value?.sentinels ? 'sentinel' : 'standalone';

  const facts = /** @type {import('./types').ConfigurationFacts} */ ({
    mode,
    variables: maskedVariables(set),
    problems: [...connection.problems, ...lifetimes.problems, ...putBack.problems],
    unknown: unknownVariables(env),
    unused: unusedVariables(set, mode),
    sentinels: options?.sentinels ?? [],
    masterName: options?.name,
    waitReplicas: options?.waitReplicas,
    socketTimeout: Number(options?.socketTimeout) || undefined,
    node: mode === 'standalone' && options ? { host: options.host, port: options.port } : undefined,
    tls: Boolean(readFlag(env, 'ENABLE_JAMBONES_REDIS_TLS')),
    sentinelTls: Boolean(options?.sentinelTLS),
    tlsFiles: Object.keys(set).some((name) => name.startsWith('JAMBONES_REDIS_TLS_')),
    unpaired: options?.tls && !options.tls.cert ? Object.keys(PAIRS).find((name) => set[name]) : undefined,
    extraCaCerts: Boolean(env.NODE_EXTRA_CA_CERTS),
    password: Boolean(options?.password),
    sentinelPassword: Boolean(options?.sentinelPassword)
  });
  return { facts, options };
}

module.exports = { readConfiguration, serversIn, setVariables };
