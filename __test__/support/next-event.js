'use strict';

/**
 * Works like `once` from `node:events`, but does not reject on an `error` event.
 * @param {import('node:events').EventEmitter} emitter
 * @param {string} event
 * @returns {Promise<any>} the first argument of the event
 */
const nextEvent = (emitter, event) => new Promise((resolve) => emitter.once(event, resolve));

module.exports = { nextEvent };
