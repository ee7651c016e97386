'use strict';

/**
 * @param {any} value a reply
 * @returns {any} the same with strings instead of Buffers, also in arrays and objects (RESP3)
 */
function toText(value) {
  if (Buffer.isBuffer(value)) return value.toString('utf8');
  if (Array.isArray(value)) return value.map(toText);
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype)
    return value;
  return Object.fromEntries(Object.entries(value).map(([field, one]) => [field, toText(one)]));
}

module.exports = { toText };
