'use strict';

// Turns fields and values of a hash into an object.

const { setField } = require('../../set-field');

/**
 * The fields of similar hashes, in order. `template` is an object that has them, to be copied and filled: V8
 * turns an object that grows property by property into a dictionary, which is slow to fill and to read.
 * @typedef {{ names: string[], template?: Record<string, any> }} Shape
 */

/**
 * @param {string[]} names
 * @returns {Shape}
 */
function shapeOf(names) {
  // JSON.parse creates objects with the layout of literals. Repeated names disappear, and numbers come first
  // in any object: then the keys differ from the names.
  const template = JSON.parse(`{${names.map((name) => `${JSON.stringify(name)}:""`).join(',')}}`);
  const keys = Object.keys(template);
  const keepsOrder = keys.length === names.length && keys.every((key, i) => key === names[i]);
  return keepsOrder && !names.includes('__proto__') ? { names: keys, template } : { names };
}

/** @param {any[]} flat */
function toObject(flat) {
  /** @type {Record<string, any>} */
  const object = {};
  for (let i = 0; i + 1 < flat.length; i += 2) setField(object, String(flat[i]), flat[i + 1]);
  return object;
}

module.exports = { shapeOf, toObject };
