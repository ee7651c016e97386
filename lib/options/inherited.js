'use strict';

const { hiddenSecretsOf } = require('../non-enumerable');
const { CLIENT } = require('./option-names');

/**
 * Returns the enumerable properties of an object, including inherited ones, which is what ioredis reads.
 * Additions to `Object.prototype` are left out.
 * @param {Record<string, any>} object
 * @returns {Array<[string, any]>}
 */
function entriesWithInherited(object) {
  /** @type {Array<[string, any]>} */
  const entries = [];
  for (const name in object) {
    const isGlobal = Object.hasOwn(Object.prototype, name) && !Object.hasOwn(object, name);
    if (!isGlobal) entries.push([name, object[name]]);
  }
  return entries;
}

/**
 * Copies the options that an application has passed into a plain object.
 * @param {Record<string, any>} given may inherit options, and may be the `options` of another client
 * @returns {Record<string, any>}
 */
function copyOptions(given) {
  const entries = entriesWithInherited(given).filter(([name, value]) => {
    const isInheritedMethod = typeof value === 'function' && !Object.hasOwn(given, name);
    return !isInheritedMethod || CLIENT.taken.has(name) || CLIENT.refused.has(name);
  });
  return { ...hiddenSecretsOf(given), ...Object.fromEntries(entries) };
}

module.exports = { copyOptions, entriesWithInherited };
