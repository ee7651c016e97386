'use strict';

const { isIPv6 } = require('node:net');
const { ConfigurationError, looksLikeKeyMaterial, refusePassword } = require('../configuration-error');
const { containsPassword, hasPasswordSetting } = require('../find-password');
const { warnOnce } = require('../lenient-option');
const { BARE_IPV6, parsePort, splitAddress } = require('./address');
const { readPassword } = require('./password');
const { MISSING_VALUE_WORD, cleanValue, omitUndefined, quoteMasked, word } = require('./read');

const SENTINELS = 'JAMBONES_REDIS_SENTINELS';
const MASTER_NAME = 'JAMBONES_REDIS_SENTINEL_MASTER_NAME';
const DEFAULT_PORT = 26379;
const LIST_FORMAT_ADVICE = 'Separate the Sentinels by commas and leave out schemes, paths and credentials.';

/**
 * Matches what a template leaves for a Sentinel that does not exist: an empty entry, `${SENTINEL_3}` or
 * `$(SENTINEL_3)`.
 */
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
  // As in realtimedb-helpers, text after the port is ignored.
  const address = splitAddress(entry.replace(/(:\d+)\/.*$/, '$1'));
  if (address === undefined && entry.startsWith('['))
    throwInvalidEntry(entry, 'The text in brackets is not an IPv6 address.');
  if (address === undefined && /^\d+$/.test(entry))
    throwInvalidEntry(entry, 'Put a colon between host and port.');
  if (address === undefined) throwInvalidEntry(entry, LIST_FORMAT_ADVICE);
  const { host, port } = address;
  if (port === undefined) return { host, port: DEFAULT_PORT };
  return { host, port: parsePort(SENTINELS, port, { within: entry, meaning: 'that Sentinel listens on' }) };
}

/**
 * Splits the list at commas, and also at the separators of JSON, YAML and other lists. Helm escapes commas
 * with a backslash.
 * @param {string} list
 * @returns {string[]}
 */
function entriesOf(list) {
  // Brackets may enclose the whole list, or an IPv6 address.
  const [, inside] = /^[[{]([^[\]{}]*)[\]}]$/.exec(list) ?? [];
  return (inside === undefined || isIPv6(inside) ? list : inside)
    .replace(/\s*[:：]\s*/g, ':')
    .split(/(?:\\[nrt]|[\s,;|，；、\\])+/)
    .map(cleanValue)
    .filter((entry) => !PLACEHOLDER.test(entry) && !MISSING_VALUE_WORD.test(entry));
}

/**
 * Reads a list that contains `password=`. It is accepted, because realtimedb-helpers connects with such a list.
 * @param {string} list
 * @returns {string[]}
 */
function entriesBesidePassword(list) {
  const entries = entriesOf(list.replace(/\s*=/g, '='));
  const passwordAt = entries.findIndex(hasPasswordSetting);
  const hasPort = (/** @type {string} */ entry) => /^[^=]*:\d+$/.test(entry);

  // A later entry without a port may be a part of the password. But a name such as `sentinelPassword` is not from a
  // connection string, so in a list without any port, such entries are taken for the Sentinels.
  const isListOfHosts = !entries.some((entry) => hasPort(entry) || /\bpassword=/i.test(entry));
  const addresses = entries.filter(
    (entry, i) => !entry.includes('=') && (i < passwordAt || hasPort(entry) || isListOfHosts)
  );
  if (addresses.length === 0) throwInvalidEntry(list, LIST_FORMAT_ADVICE);

  warnOnce(
    `${SENTINELS} contains a password, which is ignored${isListOfHosts ? '' : ', as are later entries without a port'}`,
    'REDIS_OPTION_IGNORED'
  );
  return addresses;
}

/**
 * @param {{ host: string }} sentinel
 * @returns {boolean} false, after a warning, for an entry such as `host?password=...`
 */
function isUsable({ host }) {
  if (!containsPassword(host)) return true;
  warnOnce(`${SENTINELS} has a password in place of a host; that entry is ignored`, 'REDIS_OPTION_IGNORED');
  return false;
}

/**
 * @param {string} raw
 * @returns {{ host: string, port: number }[]}
 */
function parseSentinels(raw) {
  const list = cleanValue(raw);
  // A password before an `@` may contain a comma, so single entries must not be quoted in an error.
  if (list.includes('@')) throwInvalidEntry(list, LIST_FORMAT_ADVICE);
  const split = hasPasswordSetting(list) ? entriesBesidePassword : entriesOf;
  const entries = MISSING_VALUE_WORD.test(list) ? [] : split(list);
  // Pieces of a key or a certificate may look like host names.
  if (list.includes('-----') || entries.some(looksLikeKeyMaterial))
    throwInvalidEntry('***', LIST_FORMAT_ADVICE);

  const sentinels = entries.map(parseSentinel).filter(isUsable);
  if (sentinels.length) return sentinels;
  throw new ConfigurationError(
    SENTINELS,
    `is ${quoteMasked(raw)} and contains no Sentinel address. Expected host[:port], separated by commas. ` +
      'Add at least one, or unset it and set JAMBONES_REDIS_HOST to use a standalone Redis.'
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
      `is not set, but ${SENTINELS} is. Expected the master name that the Sentinels use. ` +
        'Set it to the name in their "sentinel monitor <name> ..." line, or unset the list of Sentinels.'
    );
  }
  refusePassword(MASTER_NAME, name, 'the master name');

  return omitUndefined({
    sentinels,
    name,
    // The variables without SERVER are for the data nodes, and those with SERVER are for the Sentinels.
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
