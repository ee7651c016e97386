'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { containsPassword, settingIn } = require('./find-password');

/**
 * An option or variable is invalid. It is thrown when a client is created, so that an app stops at startup
 * with the name of the setting instead of retrying a wrong address forever.
 */
class ConfigurationError extends Error {
  #explanation;

  /**
   * @param {string} variable name of the environment variable that is missing or malformed
   * @param {string} explanation the value, what is expected, and what to do; without secrets
   * @param {{ cause?: unknown }} [options]
   */
  constructor(variable, explanation, options) {
    super(`${variable} ${explanation}`, options);
    this.name = 'ConfigurationError';
    this.code = 'ERR_REDIS_CONFIGURATION';
    this.variable = variable;
    this.#explanation = explanation;
  }

  /**
   * @param {ConfigurationError} error
   * @returns {string} what its message says about the setting
   */
  static explanationOf(error) {
    return error.#explanation;
  }
}

/** Matches a certificate or key, as PEM or encoded as base64, hexadecimal or decimal numbers. */
const KEY_MATERIAL =
  /-----|^(?:LS0t|MI|MC|30[0-9a-fA-F]{2})[\w+/=\\]{30}|[\w+/=\\]{60}|(?:(?:0x)?[\da-fA-F]{1,3}[:,]){12}/;

/**
 * @param {string} value
 * @returns {boolean} whether the value may be a private key, which must not be shown
 */
const looksLikeKeyMaterial = (value) => KEY_MATERIAL.test(value.replace(/\s/g, ''));

/** Matches a Unix or Windows path with at least two components, or the name of a PEM file. */
const PATH =
  /^(?:~|\.{1,2}|[a-z]:)?(?:[\\/][\w. -]{1,40}){2,}$|^~?[\w. \\/-]{1,200}\.(?:pem|crt|cer|cert|key|der|txt)$/i;

/**
 * Makes a path safe for an error message. By mistake, a variable for a path may contain a password or a key.
 * @param {string} file
 * @returns {string} the path if its folder exists or it looks like a path, otherwise ***
 */
function maskedPath(file) {
  if (containsPassword(file)) return '***';
  const folder = path.dirname(file);
  const isKnown = !['/', '.'].includes(folder) && fs.existsSync(folder);
  return !looksLikeKeyMaterial(file) && (isKnown || PATH.test(file)) ? file : '***';
}

/**
 * Makes a value safe for an error message. It may be a URL with a password, so everything before the last `@`
 * is hidden. A URL without an `@` is shown only if it is just a host and a port.
 * @param {string} value
 * @returns {string}
 */
function masked(value) {
  if (looksLikeKeyMaterial(value) || settingIn(value)) return '***';
  const at = value.lastIndexOf('@');
  return at < 0 ? value.replace(/:\/\/(?![\w.-]*(?::\d+)?$).*/s, '://***') : `***${value.slice(at)}`;
}

/**
 * Throws for a value that connection errors would quote together with its password.
 * @param {string} setting the variable or the option
 * @param {unknown} value
 * @param {string} expected
 */
function refusePassword(setting, value, expected) {
  if (!containsPassword(value)) return;
  throw new ConfigurationError(
    setting,
    `contains a password. Expected only ${expected}. In an env file, put each variable on its own line.`
  );
}

module.exports = { ConfigurationError, looksLikeKeyMaterial, masked, maskedPath, refusePassword };
