'use strict';

/**
 * @param {Record<string, any>} object
 * @param {string} field
 * @param {unknown} value
 */
function setField(object, field, value) {
  // If the object already has the name, it may be `__proto__`, or an inherited property that is frozen or has a
  // setter. An assignment would not store the value then, so the property is defined instead.
  if (!(field in object)) object[field] = value;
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
