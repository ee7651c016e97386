'use strict';

// Time as Node.js has it. Tests of an application replace its functions, those of the modules too, with some that stand
// still, and the connections must go on.

const { performance } = require('node:perf_hooks');
const timers = require('node:timers');
const { runInThisContext } = require('node:vm');

/** The real `process`; modules that Jest loads get a copy. @type {NodeJS.Process} */
const realProcess = runInThisContext('process');

/**
 * The package may have been loaded in such a test. Sinon's functions know what they replace.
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
