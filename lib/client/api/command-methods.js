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

/**
 * Gives the prototype with the command methods a class of its own, between `Class` and its parent. Some frameworks,
 * such as Midway, find the methods by following the chain of classes.
 * @param {any} Class
 */
function addCommandsClass(Class) {
  const Parent = Object.getPrototypeOf(Class);
  // With an ordinary function in the chain, V8 would create a new hidden class for each client.
  const Commands = Parent.bind(undefined);
  Object.defineProperties(Commands, {
    name: { value: 'Commands' },
    prototype: { value: Object.getPrototypeOf(Class.prototype) }
  });
  Object.setPrototypeOf(Commands, Parent);
  Object.setPrototypeOf(Class, Commands);
}

module.exports = { addCommandMethods, addCommandsClass };
