'use strict';

// Keeps the passwords in the command's arguments out of its output.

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
 * @param {string} text
 * @returns {string}
 */
const withoutPasswords = (text) =>
  [...replacements]
    // One secret may contain another.
    .sort(([a], [b]) => b.length - a.length)
    .reduce((rest, [secret, mask]) => rest.replaceAll(secret, mask), text);

module.exports = { hidePasswordOf, withoutPasswords };
