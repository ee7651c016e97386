'use strict';

/**
 * @param {Record<string, any>} object
 * @param {string} field
 * @param {unknown} value
 */
function setField(object, field, value) {
  if (!(field in object)) object[field] = value;
  // Assigning `__proto__` would change the prototype, and inherited properties may be frozen or have a
  // setter.
  else Object.defineProperty(object, field, dataDescriptor(value));
}

/**
 * @param {unknown} value
 * @returns {PropertyDescriptor} a descriptor without a prototype, because `Object.prototype` may have been
 *   given a `get`
 */
const dataDescriptor = (value) =>
  Object.assign(Object.create(null), { value, configurable: true, enumerable: true, writable: true });

exports.setField = setField;
