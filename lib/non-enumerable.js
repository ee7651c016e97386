'use strict';

/** Options that must not appear in a log. */
const SECRETS = ['password', 'sentinelPassword', 'tls', 'sentinelTLS', 'url'];

/**
 * Marks the `options` of a client. The symbol is global, so that other copies of the package recognize them.
 */
const HAS_HIDDEN_SECRETS = Symbol.for('@jambonz/redis-native/hidden-secrets');

/**
 * Hides a property from `util.inspect`, `JSON.stringify` and object spread.
 * @param {object} object
 * @param {string} property
 */
function makeNonEnumerable(object, property) {
  Object.defineProperty(object, property, { enumerable: false });
}

/** @param {any} options */
function hideSecrets(options) {
  for (const secret of SECRETS) {
    if (options[secret] !== undefined) makeNonEnumerable(options, secret);
  }
  return Object.defineProperty(options, HAS_HIDDEN_SECRETS, { value: true });
}

/**
 * Returns the secrets of a client's options, which object spread does not copy. Other objects have none.
 * @param {any} options
 * @returns {Record<string, unknown>}
 */
function hiddenSecretsOf(options) {
  if (options[HAS_HIDDEN_SECRETS] !== true) return {};
  return Object.fromEntries(SECRETS.map((secret) => [secret, options[secret]]));
}

module.exports = { SECRETS, hiddenSecretsOf, hideSecrets, makeNonEnumerable };
