'use strict';

/**
 * A hash contains only strings; a nested object would be stored as "[object Object]".
 * @param {unknown} value
 */
const isStorable = (value) => value !== null && value !== undefined && typeof value !== 'object';

const { hasOwnProperty: isOwn } = Object.prototype;

/**
 * @param {any[]} fields alternating fields and values, as the server needs them
 * @param {Record<string, unknown>} obj
 * @returns {any[]} the same array
 */
function appendStorableFields(fields, obj) {
  // In this form of the loop, V8 reads each value by its position instead of looking up its name.
  for (const name in obj) {
    if (!isOwn.call(obj, name)) continue;
    const value = obj[name];
    if (isStorable(value)) fields.push(name, value);
  }
  return fields;
}

module.exports = { appendStorableFields, isStorable };
