'use strict';

// Runs `@jambonz/realtimedb-helpers` with a stub of ioredis, to capture the options that it derives from an
// environment.

const { createRequire } = require('node:module');

const original = createRequire(require.resolve('@jambonz/realtimedb-helpers'));

/**
 * @param {Record<string, string>} env
 * @returns {any} options, or the error that it throws
 */
function originalOptions(env) {
  let given;
  class Redis {
    constructor(options) {
      given = options;
    }
    on() {}
  }
  const [main, ioredis] = [original.resolve('.'), original.resolve('ioredis')];
  const kept = { cache: require.cache[ioredis], env: process.env };
  delete require.cache[main];
  require.cache[ioredis] = /** @type {any} */ ({
    exports: Redis,
    loaded: true,
    id: ioredis,
    filename: ioredis
  });
  process.env = { ...env };
  try {
    original('.')();
    return given;
  } catch (error) {
    return error;
  } finally {
    process.env = kept.env;
    delete require.cache[main];
    if (kept.cache) require.cache[ioredis] = kept.cache;
    else delete require.cache[ioredis];
  }
}

module.exports = { originalOptions };
