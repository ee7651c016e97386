'use strict';

// Keeps the passwords in the command's arguments, and the tokens in any URL, out of its output.

const path = require('node:path');
const { credentialsIn, settingIn } = require('../../lib/options/find-password');

/** Each text to hide, and its replacement. @type {Map<string, string>} */
const replacements = new Map();

/**
 * @param {string} secret
 * @returns {string[]} the secret as it was typed, in a resolved path, in a shell command and in JSON
 */
const formsOf = (secret) => [
  secret,
  path.normalize(secret).replace(/\/$/, ''),
  secret.replaceAll("'", "'\\''"),
  JSON.stringify(secret).slice(1, -1)
];

/** @param {string} argument */
function hidePasswordOf(argument) {
  const [credentials, setting] = [credentialsIn(argument), settingIn(argument)];
  if (credentials) for (const form of formsOf(credentials)) replacements.set(form, '***@');
  if (setting) for (const form of formsOf(setting)) replacements.set(form, `${setting.split('=')[0]}=***`);
}

/**
 * The URL of a private dependency has its token as the user, as the password, or in the query. pnpm names a folder
 * after that URL, with `+++` for `://`.
 * @param {string} text
 * @returns {string}
 */
const withoutTokens = (text) =>
  text.replace(/https?(?::\/\/|\+{3})[^\s"\\]+/gi, (url) =>
    url.replace(/^(\w+\W{3})[^/]*@/, '$1***@').replace(/\?[^#']+/, '?***')
  );

/**
 * @param {string} text
 * @returns {string}
 */
const withoutPasswords = (text) =>
  withoutTokens(
    [...replacements]
      // One secret may contain another.
      .sort(([a], [b]) => b.length - a.length)
      .reduce((rest, [secret, mask]) => rest.replaceAll(secret, mask), text)
  );

module.exports = { hidePasswordOf, withoutPasswords, withoutTokens };
