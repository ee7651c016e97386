'use strict';

// Secrets are enumerable in `client.options`, so that a copy of the options can connect. They are left out
// when the options are printed or serialised.

const { inspect } = require('node:util');

const SECRETS = ['password', 'sentinelPassword', 'tls', 'sentinelTLS', 'url'];

/** Earlier builds mark their `options` with this symbol, and their secrets are not enumerable. */
const HAS_HIDDEN_SECRETS = Symbol.for('@jambonz/redis-native/hidden-secrets');

/** @this {Record<string, unknown>} */
function withoutSecrets() {
  const shown = { ...this };
  for (const name of SECRETS) delete shown[name];
  // A client that is created from the JSON must not fall back to plain text.
  for (const name of ['tls', 'sentinelTLS']) if (this[name] && this[name] !== 'false') shown[name] = {};
  return shown;
}

/**
 * @template {Record<string, any>} Options
 * @param {Options} options
 */
function hideSecrets(options) {
  // `console.dir` and `assert` ignore `inspect.custom`, but they do not call getters.
  for (const name of SECRETS.filter((secret) => options[secret] !== undefined)) {
    let value = options[name];
    const set = (/** @type {unknown} */ assigned) => {
      value = assigned;
    };
    Object.defineProperty(options, name, { get: () => value, set });
  }
  const method = { value: withoutSecrets, configurable: true, writable: true };
  return Object.defineProperties(options, { toJSON: method, [inspect.custom]: method });
}

/**
 * Returns the secrets that object spread does not copy from a client of an earlier build in the same process.
 * @param {any} options
 * @returns {Record<string, unknown>}
 */
function hiddenSecretsOf(options) {
  if (options[HAS_HIDDEN_SECRETS] !== true) return {};
  return Object.fromEntries(SECRETS.map((secret) => [secret, options[secret]]));
}

module.exports = { hiddenSecretsOf, hideSecrets };
