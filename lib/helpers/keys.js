'use strict';

const { catchAndLog } = require('./shared/catch-and-log');
const { isOne } = require('./shared/results');

/** @typedef {string} Key */
/** @typedef {number | string} Seconds a duration, which is a string if it comes from the environment */

const retrieveKey = catchAndLog(
  ({ client }, /** @type {Key} */ key) => client.get(key),
  (key) => `retrieveKey: error reading ${key}`
);

const addKey = catchAndLog(
  ({ client, state }, /** @type {Key} */ key, /** @type {any} */ value, /** @type {Seconds} */ expires = 0) =>
    state.overwrites.track(key, expires ? client.set(key, value, 'EX', expires) : client.set(key, value)),
  (key) => `addKey: error writing ${key}`
);

// One command sets both the value and the expiry. With two commands, a crash between them would leave
// `regbot-token` without an expiry, and no SBC would register its trunks again.
const addKeyNx = catchAndLog(
  ({ client }, /** @type {Key} */ key, /** @type {any} */ value, /** @type {Seconds} */ expires = 0) =>
    expires ? client.set(key, value, 'EX', expires, 'NX') : client.set(key, value, 'NX'),
  (key) => `addKeyNx: error writing ${key}`
);

const deleteKey = catchAndLog(
  async ({ client, state }, /** @type {Key} */ key) =>
    isOne(await state.overwrites.track(key, client.del(key))),
  (key) => `deleteKey: error deleting ${key}`,
  false
);

module.exports = { addKey, addKeyNx, deleteKey, retrieveKey };
