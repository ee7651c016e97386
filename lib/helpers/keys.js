'use strict';

const { catchAndLog } = require('./catch-and-log');
const { firstError } = require('./results');

/** @typedef {string} Key */
/** @typedef {number | string} Seconds as strings, if they come from configuration */

// One script instead of EXISTS and DECR, because a counter could expire in between and start again at -1.
const DECREMENT_IF_EXISTS = `
if redis.call('EXISTS', KEYS[1]) == 0 then return 0 end
return redis.pcall('DECR', KEYS[1])`;

const retrieveKey = catchAndLog(
  (client, _logger, /** @type {Key} */ key) => client.get(key),
  (key) => `retrieveKey: error reading ${key}`
);

const addKey = catchAndLog(
  (client, _logger, /** @type {Key} */ key, /** @type {any} */ value, /** @type {Seconds} */ expires = 0) =>
    expires ? client.set(key, value, 'EX', expires) : client.set(key, value),
  (key) => `addKey: error writing ${key}`
);

// Value and expiry in one command: after a crash in between, `regbot-token` would stay for ever, and no SBC
// would register its trunks again.
const addKeyNx = catchAndLog(
  (client, _logger, /** @type {Key} */ key, /** @type {any} */ value, /** @type {Seconds} */ expires = 0) =>
    expires ? client.set(key, value, 'EX', expires, 'NX') : client.set(key, value, 'NX'),
  (key) => `addKeyNx: error writing ${key}`
);

const deleteKey = catchAndLog(
  async (client, _logger, /** @type {Key} */ key) => (await client.del(key)) === 1,
  (key) => `deleteKey: error deleting ${key}`,
  false
);

const incrKey = catchAndLog(
  async (client, logger, /** @type {Key} */ key, /** @type {Seconds} */ expires = 0) => {
    if (!expires) return client.incr(key);
    const results = await client.multi().incr(key).expire(key, expires).exec();
    const error = firstError(results);
    if (error) logger.error(error, `incrKey: error in the transaction on ${key}`);
    return results?.[0][1];
  },
  (key) => `incrKey: error incrementing ${key}`
);

const decrKey = catchAndLog(
  (client, _logger, /** @type {Key} */ key) => client.decr(key),
  (key) => `decrKey: error decrementing ${key}`
);

const decrKeyIfExists = catchAndLog(
  (client, _logger, /** @type {Key} */ key) => client.eval(DECREMENT_IF_EXISTS, 1, key),
  (key) => `decrKeyIfExists: error decrementing ${key}`
);

module.exports = { addKey, addKeyNx, decrKey, decrKeyIfExists, deleteKey, incrKey, retrieveKey };
