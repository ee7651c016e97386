'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { ConfigurationError } = require('../../lib/options/configuration-error');
const { optionsFromEnvironment } = require('../../lib/options/environment');

const GROUP = { JAMBONES_REDIS_SENTINELS: 's1', JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'm' };

/**
 * Returns an environment with the variable and with the other variables that it depends on.
 * @param {string} variable
 * @param {string} value
 */
const environment = (variable, value) => ({
  ...(variable.includes('SENTINEL') ? GROUP : {}),
  ...(variable.includes('TLS') ? { ENABLE_JAMBONES_REDIS_TLS: '1' } : {}),
  [variable]: value
});

/** Defines a test that an environment is rejected with exactly this message. */
function refuses(name, env, variable, message, read = optionsFromEnvironment) {
  it(name, () => {
    assert.throws(
      () => read(env),
      (err) => {
        assert.ok(err instanceof ConfigurationError && err instanceof Error);
        assert.equal(err.name, 'ConfigurationError');
        assert.equal(err.code, 'ERR_REDIS_CONFIGURATION');
        assert.equal(err.variable, variable);
        assert.equal(err.message, `${variable} ${message}`);
        return true;
      }
    );
  });
}

module.exports = { environment, refuses };
