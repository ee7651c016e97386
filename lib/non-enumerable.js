'use strict';

/** Options that no log line may show. */
const SECRETS = /** @type {const} */ (['password', 'sentinelPassword', 'tls', 'sentinelTLS', 'url']);

/**
 * Hides a property from `util.inspect`, `JSON.stringify` and copies.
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
  return options;
}

module.exports = { SECRETS, makeNonEnumerable, hideSecrets };
