'use strict';

// The real timers and clock. Tests of an application replace them with fakes, even in `node:timers`, and
// connections must keep working.

const { performance } = require('node:perf_hooks');
const timers = require('node:timers');
const { runInThisContext } = require('node:vm');

/**
 * Modules that Jest loads get a copy of `process`. This is the original.
 * @type {NodeJS.Process}
 */
const realProcess = runInThisContext('process');

/**
 * Returns the original of a function that Sinon had replaced before this package was loaded.
 * @template {object} Owner
 * @template {keyof Owner & string} Name
 * @param {Owner} owner
 * @param {Name} name
 * @returns {Owner[Name]}
 */
const unfaked = (owner, name) => /** @type {any} */ (owner[name]).clock?.[`_${name}`] ?? owner[name];

exports.clearInterval = unfaked(timers, 'clearInterval');
exports.clearTimeout = unfaked(timers, 'clearTimeout');
exports.realProcess = realProcess;
exports.nextTick = unfaked(realProcess, 'nextTick');
/** @type {{now: () => number}} */
exports.performance = { now: Object.getPrototypeOf(performance).now.bind(performance) };
exports.setImmediate = unfaked(timers, 'setImmediate');
exports.setInterval = unfaked(timers, 'setInterval');
exports.setTimeout = unfaked(timers, 'setTimeout');
