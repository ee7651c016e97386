'use strict';

// The real timers and clock. Tests of an application replace them with fakes, even in `node:timers`, and
// connections must keep working.

const { performance } = require('node:perf_hooks');
const timers = require('node:timers');
const { runInThisContext } = require('node:vm');
const promiseTimers = require('./promise-timers');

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

/**
 * The mock timers of `node:test` do not reveal the originals. They are bound methods, so their names differ.
 * @template {keyof typeof promiseTimers} Name
 * @param {Name} name
 * @returns {(typeof timers)[Name]}
 */
function realTimer(name) {
  const creator = /** @type {Name} */ (name.replace('clear', 'set'));
  const isMock = unfaked(timers, creator).name.startsWith('bound ');
  return /** @type {any} */ (isMock ? promiseTimers[name] : unfaked(timers, name));
}

// Fake timers replace `now` on the object itself. Bun has it only there.
const now = Object.getPrototypeOf(performance).now ?? performance.now;

exports.clearInterval = realTimer('clearInterval');
exports.clearTimeout = realTimer('clearTimeout');
exports.realProcess = realProcess;
exports.nextTick = unfaked(realProcess, 'nextTick');
/** @type {{now: () => number}} */
exports.performance = { now: now.bind(performance) };
exports.setImmediate = realTimer('setImmediate');
exports.setInterval = realTimer('setInterval');
exports.setTimeout = realTimer('setTimeout');
