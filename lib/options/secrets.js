'use strict';

// Secrets are enumerable in `client.options`, so that a copy of the options can connect. They are left out
// when the options are printed or serialised.

const { inspect } = require('node:util');

const SECRETS = ['password', 'sentinelPassword', 'tls', 'sentinelTLS', 'url'];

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

module.exports = { hideSecrets };
