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

/** The registries that document a token as a part of the path, each with the text before that part. */
const BEFORE_TOKEN = [
  // Gemfury has the account in the same place if the URL has no token, so that is hidden too.
  /(?:npm|npm-proxy|repo)\.fury\.io\//,
  /dl\.cloudsmith\.io\/(?!public\/|basic\/)/,
  /packagecloud\.io\/priv\//,
  // MyGet, which also serves its feeds on a customer's domain.
  /\/F\/[\w.-]+\/auth\//
];
const TOKEN_IN_PATH = new RegExp(`(${BEFORE_TOKEN.map(({ source }) => source).join('|')})[^/\\s]+/`, 'gi');

/** @param {string} text */
const hasTokenInPath = (text) => text.search(TOKEN_IN_PATH) >= 0;

/**
 * The URL of a private dependency has its token as the user, as the password, in the path or in the query.
 * @param {string} text
 * @returns {string}
 */
const withoutTokens = (text) =>
  text
    // yarn encodes the colon in the source of a patched package.
    .replace(/https?(?::|%3A)\/\/[^\s"\\]+/gi, (url) =>
      url
        .replace(/(?<=^[^/]+\/\/)[^/]*@/, '***@')
        .replace(TOKEN_IN_PATH, '$1***/')
        // GitLab's archives name their commit or branch like this.
        .replace(/\?(?!(?:ref|sha)=[\w./-]+(?:[#']|$))[^#']+/, '?***')
    )
    // With these protocols, a user without a password is no secret.
    .replace(/\b((?:git|ssh):\/\/)[^\s"/:@]*:[^\s"/]*@/gi, '$1***@')
    // pnpm names a folder after the URL. It writes `+` for each separator, so the token could be any part.
    .replace(/(https?\+{3})[^\s"\\/]+/gi, '$1***');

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

module.exports = { hasTokenInPath, hidePasswordOf, withoutPasswords, withoutTokens };
