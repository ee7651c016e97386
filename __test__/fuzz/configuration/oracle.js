'use strict';

const assert = require('node:assert/strict');
const { readOptions } = require('../../../lib/options');
const { nativeOptions } = require('../../../lib/connection/native/create-native');
const { CANARY } = require('./generate');

/**
 * @template T
 * @param {() => T} read
 * @returns {T | undefined} the result, or undefined after a well-formed configuration error
 */
function readOrRefuse(read) {
  try {
    return read();
  } catch (thrown) {
    const error = /** @type {any} */ (thrown);
    assert.equal(error.code, 'ERR_REDIS_CONFIGURATION', error.stack);
    assert.ok(!error.stack.includes(CANARY), `shows a secret: ${error.stack}`);
    return undefined;
  }
}

/** @param {unknown} value */
function assertHost(value) {
  assert.equal(typeof value, 'string');
  assert.doesNotMatch(/** @type {string} */ (value), /^$|[@\s]/, 'cannot be a host');
}

/** @param {any} value */
const assertPort = (value) =>
  assert.ok(Number.isInteger(value) && +value >= 1 && +value <= 65_535, `port ${value}`);

/**
 * Checks that options which a parser accepts either create a client or cause a configuration error.
 * @param {any[]} args the arguments of `new Redis()`
 * @returns {any} the options for the addon
 */
function throughTheClient(args) {
  return readOrRefuse(() => {
    const options = readOptions(args);
    if (options.path === undefined) assertHost(options.host);
    assertPort(options.port);
    for (const sentinel of options.sentinels ?? []) {
      assertHost(sentinel.host);
      assertPort(sentinel.port);
    }
    // TLS is left out, because the default CA list is large and does not affect parsing.
    const native = /** @type {any} */ (nativeOptions(options.tls ? { ...options, tls: undefined } : options));
    for (const name in native) {
      const value = native[name];
      if (typeof value === 'number') assert.ok(Number.isInteger(value), `${name} is ${value}`);
    }
    return native;
  });
}

module.exports = { assertHost, assertPort, readOrRefuse, throughTheClient };
