'use strict';

const { isIPv6 } = require('node:net');
const { ConfigurationError, looksLikeKeyMaterial } = require('../configuration-error');
const { BARE_IPV6, parsePort, splitAddress } = require('./address');
const { readPassword } = require('./password');
const { MISSING_VALUE_WORD, cleanValue, omitUndefined, quoteMasked, word } = require('./read');

const SENTINELS = 'JAMBONES_REDIS_SENTINELS';
const MASTER_NAME = 'JAMBONES_REDIS_SENTINEL_MASTER_NAME';
const DEFAULT_PORT = 26379;
const WITHOUT_CREDENTIALS = 'Separate the Sentinels by commas and leave out schemes, paths and credentials.';

/** An entry that a template leaves behind for a Sentinel that does not exist: nothing, `${SENTINEL_3}`, `$(SENTINEL_3)`. */
const PLACEHOLDER = /^(?:-|\$?[({<].*)?$/;

/**
 * @param {string} entry
 * @param {string} advice
 * @returns {never}
 */
function throwInvalidEntry(entry, advice) {
  throw new ConfigurationError(
    SENTINELS,
    `has the entry ${quoteMasked(entry)}. Expected host or host:port. ${advice}`
  );
}

/**
 * @param {string} entry
 * @returns {{ host: string, port: number }}
 */
function parseSentinel(entry) {
  if (BARE_IPV6.test(entry)) throwInvalidEntry(entry, 'Put the IPv6 address in brackets: [::1]:26379.');
  // As for the original, what follows the port does not count.
  const address = splitAddress(entry.replace(/(:\d+)\/.*$/, '$1'));
  if (address === undefined && entry.startsWith('['))
    throwInvalidEntry(entry, 'What stands in brackets is not an IPv6 address.');
  if (address === undefined && /^\d+$/.test(entry))
    throwInvalidEntry(entry, 'Put a colon between host and port.');
  if (address === undefined) throwInvalidEntry(entry, WITHOUT_CREDENTIALS);
  const { host, port } = address;
  if (port === undefined) return { host, port: DEFAULT_PORT };
  return { host, port: parsePort(SENTINELS, port, { within: entry, meaning: 'that Sentinel listens on' }) };
}

/**
 * Commas are expected; people also use what other lists have, down to those of JSON and YAML. In Helm's, commas are
 * preceded by a \.
 *
 * @param {string} list
 * @returns {string[]}
 */
function entriesOf(list) {
  // The list itself may be in brackets, and an IPv6 address is, too.
  const [, inside] = /^[[{]([^[\]{}]*)[\]}]$/.exec(list) ?? [];
  return (inside === undefined || isIPv6(inside) ? list : inside)
    .replace(/\s*[:：]\s*/g, ':')
    .split(/(?:\\[nrt]|[\s,;|，；、\\])+/)
    .map(cleanValue)
    .filter((entry) => !PLACEHOLDER.test(entry) && !MISSING_VALUE_WORD.test(entry));
}

/**
 * @param {string} raw
 * @returns {{ host: string, port: number }[]}
 */
function parseSentinels(raw) {
  const list = cleanValue(raw);
  // A password before an `@` may contain a comma, so the parts cannot be quoted.
  if (list.includes('@')) throwInvalidEntry(list, WITHOUT_CREDENTIALS);
  const entries = MISSING_VALUE_WORD.test(list) ? [] : entriesOf(list);
  // Such parts may also look like host names.
  if (list.includes('-----') || entries.some(looksLikeKeyMaterial))
    throwInvalidEntry('***', WITHOUT_CREDENTIALS);
  if (entries.length) return entries.map(parseSentinel);
  throw new ConfigurationError(
    SENTINELS,
    `is ${quoteMasked(raw)} and names no Sentinel. Expected host[:port], separated by commas. ` +
      'Name at least one, or unset it and set JAMBONES_REDIS_HOST to use one Redis.'
  );
}

/**
 * @param {import('./read').Environment} env
 * @param {string} list
 */
function sentinelOptions(env, list) {
  const sentinels = parseSentinels(list);
  const name = word(env, MASTER_NAME);
  if (name === undefined) {
    throw new ConfigurationError(
      MASTER_NAME,
      `is not set, but ${SENTINELS} is. Expected the name the Sentinels monitor the master under. ` +
        'Set it to the name in their "sentinel monitor <name> ..." line, or unset the list of Sentinels.'
    );
  }
  return omitUndefined({
    sentinels,
    name,
    // Mind the names: the shorter ones are for the data nodes, those with SERVER for the Sentinels.
    username: word(env, 'JAMBONES_REDIS_SENTINEL_USERNAME'),
    password: readPassword(env, 'JAMBONES_REDIS_SENTINEL_PASSWORD', 'JAMBONES_REDIS_SENTINEL_PASSWORD_FILE'),
    sentinelUsername: word(env, 'JAMBONES_REDIS_SENTINEL_SERVER_USERNAME'),
    sentinelPassword: readPassword(
      env,
      'JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD',
      'JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD_FILE'
    )
  });
}

module.exports = { SENTINELS, sentinelOptions };
