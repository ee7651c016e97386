'use strict';

const { isUtf8 } = require('node:buffer');
const { ConfigurationError } = require('../../options/configuration-error');

/** @typedef {import('../../types').Options} Options */
/**
 * @typedef {{username: 'username' | 'sentinelUsername', password: 'password' | 'sentinelPassword'}} Names the
 * names of the credential options
 */

/** @type {Names} */
const NODE = { username: 'username', password: 'password' };
/** @type {Names} */
const SENTINEL = { username: 'sentinelUsername', password: 'sentinelPassword' };

/** False for a Proxy of a Buffer. @param {unknown} value @returns {value is Buffer} */
const isUtf8Bytes = (value) => Buffer.isBuffer(value) && ArrayBuffer.isView(value) && isUtf8(value);

/**
 * Checks the type here, because errors of the addon quote the value, which may be a password.
 * @param {string} option
 * @param {unknown} value
 * @returns {string | undefined}
 */
function text(option, value) {
  if (value === undefined || typeof value === 'string') return value;
  if (['number', 'bigint', 'boolean'].includes(typeof value)) return String(value);
  if (isUtf8Bytes(value)) return value.toString();
  throw new ConfigurationError(`option ${option}`, `is of type ${typeof value}, but a string is expected`);
}

/**
 * @param {Options} options
 * @param {Names} names
 * @param {string | undefined} password
 */
const loginAs = (options, names, password) => ({
  username: text(names.username, options[names.username] || undefined),
  password: text(names.password, password || undefined),
  source: options.origins?.[names.password],
  ask: typeof options[names.password] === 'function'
});

/**
 * Returns the credentials for the first connection. A password function is called on request from the addon.
 * @param {Options} options
 * @param {Names} names
 */
function loginOf(options, names) {
  const password = options[names.password];
  return loginAs(options, names, typeof password === 'function' ? undefined : password);
}

module.exports = { NODE, SENTINEL, loginAs, loginOf, text };
