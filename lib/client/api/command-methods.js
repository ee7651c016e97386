'use strict';

const { BUILTIN_COMMANDS } = require('../../commands/builtin');

/**
 * Adds a method for every command, and a variant that ends in `Buffer`. Methods of the class itself take
 * precedence.
 *
 * The methods are added to an object that becomes a prototype only afterwards, because V8 rebuilds the layout
 * of a prototype with each new method. `Object.create(null)` creates a dictionary, which has no such layout.
 * @param {any} Class
 * @param {(name: string, asBytes: boolean) => (...args: any[]) => any} method
 */
function addCommandMethods(Class, method) {
  /** @type {Record<string, any>} */
  const methods = Object.create(null);
  for (const name of BUILTIN_COMMANDS) {
    methods[name] = method(name, false);
    methods[`${name}Buffer`] = method(name, true);
  }
  Object.setPrototypeOf(methods, Object.getPrototypeOf(Class.prototype));
  Object.setPrototypeOf(Class.prototype, methods);
}

module.exports = { addCommandMethods };
