'use strict';

// realtimedb-helpers 0.8.21 reads fewer variables than this package, and takes each name and value literally.

const { isIP } = require('node:net');
const { VARIABLES } = require('../../../lib/helpers/diagnostics/variables');
const { cleanValue, normalizeNames, readFlag } = require('../../../lib/options/environment/read');
const { setVariables } = require('../../connection/configuration');

/** @typedef {Record<string, string>} Variables */

const TLS = 'ENABLE_JAMBONES_REDIS_TLS';
const SENTINELS = 'JAMBONES_REDIS_SENTINELS';
const READ_IN_BOTH_MODES = /^JAMBONES_MAX_CALL_LIFETIME/;
const READ = {
  standalone: /^(?:ENABLE_JAMBONES_REDIS_TLS|JAMBONES_REDIS_(?:HOST|PORT|USERNAME|PASSWORD|TLS_\w+_FILE))$/,
  // With Sentinels, ioredis uses TLS only with an option that realtimedb-helpers does not set.
  sentinel: /^JAMBONES_REDIS_SENTINEL(?:S|_MASTER_NAME|_USERNAME|_PASSWORD|_SERVER_PASSWORD)$/
};
/** The variables that only this package reads, and that decide whether a connection succeeds. */
const NEEDED_TO_CONNECT = /_(?:PASSWORD_FILE|SERVER_USERNAME|TLS_SERVERNAME|NAT_MAP)$/;

/** @param {string} host */
const isHost = (host) => isIP(host) > 0 || /^[\w.-]+$/.test(host);

/**
 * @param {string} entry of the list of Sentinels
 * @returns {string[]} its address, if realtimedb-helpers can connect to it
 */
function usableSentinel(entry) {
  const [host, text = '26379'] = entry.split(':');
  const port = Number.parseInt(text, 10);
  return isHost(host) && port > 0 ? [`${host}:${port}`] : [];
}

/**
 * @param {string} name of a variable that realtimedb-helpers reads
 * @param {string} value
 * @returns {boolean} whether it can use the value as it is written
 */
function isUsable(name, value) {
  if (name === SENTINELS)
    return value.split(',').every((entry) => !entry || usableSentinel(entry).length > 0);
  if (name.endsWith('_HOST')) return isHost(value);
  if (name.endsWith('_PORT')) return Number.parseInt(value, 10) > 0;
  return !/NAME$|LIFETIME/.test(name) || cleanValue(value) === value;
}

/**
 * @param {Variables} given the app's variables
 * @returns {{variables: Variables, differences: import('../../facts/types').ReadingDifferences}} `variables` give
 *   this package the settings that realtimedb-helpers has. An unusable value has no equivalent, and is kept
 */
function readAsOriginal(given) {
  const mode = given[SENTINELS] ? 'sentinel' : 'standalone';
  const isRead = (/** @type {string} */ name) => READ[mode].test(name) || READ_IN_BOTH_MODES.test(name);
  const appliesInMode = (/** @type {string} */ name) => ['both', mode].includes(VARIABLES[name]?.mode);
  // Doctor reports the other names, and the variables of the other mode, as having no effect.
  const isKept = (/** @type {string} */ name) =>
    isRead(name) || !Object.keys(normalizeNames({ [name]: '' })).some(appliesInMode);
  const variables = Object.fromEntries(Object.entries(given).filter(([name]) => isKept(name)));

  const hasTls = Boolean(readFlag(normalizeNames(given), TLS));
  const isNeeded = (/** @type {string} */ name) =>
    name === TLS ? hasTls : isRead(name) || NEEDED_TO_CONNECT.test(name);
  const differences = {
    ignored: Object.keys(setVariables(given)).filter((name) => !(name in variables) && isNeeded(name)),
    unusable: Object.keys(variables).filter(
      (name) => isRead(name) && given[name] && !isUsable(name, given[name])
    ),
    enablesTls: Boolean(variables[TLS]) && !hasTls
  };

  if (differences.enablesTls) variables[TLS] = '1';
  if (differences.unusable.includes(SENTINELS))
    variables[SENTINELS] = given[SENTINELS].split(',').flatMap(usableSentinel).join() || given[SENTINELS];
  return { variables, differences };
}

module.exports = { readAsOriginal };
