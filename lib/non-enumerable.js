'use strict';

/** Options that no log line may show. */
const SECRETS = /** @type {const} */ (['password', 'sentinelPassword', 'tls', 'sentinelTLS', 'url']);

/**
 * Hides a property from `util.inspect`, `JSON.stringify` and copies.
 * @param {object} object
 * @param {string} property
 */
function hide(object, property) {
  Object.defineProperty(object, property, { enumerable: false });
}

/** @param {any} options */
function hideSecrets(options) {
  for (const secret of SECRETS) {
    if (options[secret] !== undefined) hide(options, secret);
  }
  return options;
}

module.exports = { SECRETS, hide, hideSecrets };
