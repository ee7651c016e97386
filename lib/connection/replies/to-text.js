'use strict';

/**
 * @param {any} value a reply
 * @returns {any} the reply with strings instead of Buffers, including those in arrays and objects
 */
function toText(value) {
  if (Buffer.isBuffer(value)) return value.toString('utf8');
  if (Array.isArray(value)) return value.map(toText);
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype)
    return value;
  return Object.fromEntries(Object.entries(value).map(([field, one]) => [field, toText(one)]));
}

module.exports = { toText };
