'use strict';

// The counters keep jambonz's call limits, and never expire. So each call must count exactly once.

const { REPLAYABLE, withScriptFlags } = require('../commands/delivery');
const { returnIfExecuted } = require('./catch-and-log');
const { firstError } = require('./results');
const { recordingScript, runOnce } = require('./run-once');

/** @typedef {import('./types').Client} Client */
/** @typedef {import('./types').Logger} Logger */
/** @typedef {string} Key */
/** @typedef {number | string} Seconds a duration, which is a string if it comes from the environment */

/**
 * @typedef {object} CounterScripts
 * @property {string} usual
 * @property {string} afterOverwrite for a call behind a pending write that replaces the counter. A retry of that write
 *   erases the count. So this script counts again if the counter is back at its value from before the first attempt
 */

/**
 * A Lua number is exact only up to 2^53, so a larger counter is read as a string.
 * @param {string} lua sets `result` to the reply of a command, which may be an error
 * @returns {CounterScripts}
 */
function counterScripts(lua) {
  const count = `
  ${lua}
  if type(result) == 'table' then return result end
  if math.abs(result) >= 2^53 then result = redis.call('GET', KEYS[1]) end`;

  const usual = `
if not result then${count}
end`;
  const afterOverwrite = `
local before = redis.pcall('GET', KEYS[1])
if not result or result[2] == before then${count}
  result = {result, type(before) ~= 'table' and before}
end`;
  return {
    usual: recordingScript(usual, REPLAYABLE),
    afterOverwrite: recordingScript(afterOverwrite, REPLAYABLE)
  };
}

const INCREMENT = counterScripts("result = redis.pcall('INCR', KEYS[1])");
const DECREMENT = counterScripts("result = redis.pcall('DECR', KEYS[1])");

// As in a transaction, the expiry is also set if the key has another type or value, but not if memory is full.
const INCREMENT_AND_EXPIRE = counterScripts(`result = redis.pcall('INCR', KEYS[1])
  if type(result) == 'number' or not result.err:find('OOM') then redis.pcall('EXPIRE', KEYS[1], ARGV[1]) end`);

// A script makes EXISTS and DECR atomic. Otherwise the counter could expire between them and restart at -1.
const IF_EXISTS = "redis.call('EXISTS', KEYS[1]) == 0 and 0 or redis.pcall('DECR', KEYS[1])";
const DECREMENT_IF_EXISTS = counterScripts(`result = ${IF_EXISTS}`);
const PLAIN_DECREMENT_IF_EXISTS = withScriptFlags(`return ${IF_EXISTS}`, REPLAYABLE);

/** The script could not report an invalid expiry together with the counter, so it gets only valid ones. */
const VALID_EXPIRY = /^[1-9]\d{0,11}$/;

/**
 * The last pending `addKey` or `deleteKey` of each key, or the last pending count behind one.
 * @type {WeakMap<Client, Map<string, Promise<unknown>>>}
 */
const overwritesByClient = new WeakMap();

/**
 * Tells the counters of a write that replaces the value of a key.
 * @template T
 * @param {Client} client
 * @param {unknown} key
 * @param {Promise<T>} reply to the write
 * @returns {Promise<T>}
 */
function overwriting(client, key, reply) {
  const name = String(key);
  const overwrites = overwritesByClient.get(client) ?? new Map();
  overwritesByClient.set(client, overwrites.set(name, reply));

  const forget = () => overwrites.get(name) === reply && overwrites.delete(name);
  reply.then(forget, forget);
  return reply;
}

/**
 * @param {Client} client
 * @param {Logger} logger
 * @param {Omit<import('./run-once').Write, 'script'> & {scripts: CounterScripts | undefined}} write
 */
function count(client, logger, { scripts, key, args, plain }) {
  if (!overwritesByClient.get(client)?.has(String(key)))
    return runOnce(client, logger, { script: scripts?.usual, key, args, plain });

  // If this call counts again, the calls behind it must do so too.
  return overwriting(
    client,
    key,
    runOnce(client, logger, { script: scripts?.afterOverwrite, key, args, plain })
  );
}

/**
 * @param {any} reply the counter, or an array that begins with it
 * @param {Client} client
 * @returns {number | bigint | undefined}
 */
function toCounter(reply, client) {
  const counter = Array.isArray(reply) ? reply[0] : reply;
  if (counter instanceof Error) return undefined;
  // The client returns an integer reply of this size as a BigInt.
  const isLarge = typeof counter === 'string' && !client.options.stringNumbers && /\d$/.test(counter);
  return isLarge ? BigInt(counter) : counter;
}

/**
 * @param {Client} client
 * @param {Logger} logger
 * @param {Key} key
 * @param {Seconds} expires
 */
async function incrementInTransaction(client, logger, key, expires) {
  const results = await client.multi().incr(key).expire(key, expires).exec();
  const error = firstError(results);
  if (error) logger.error(error, `incrKey: error in the transaction on ${key}`);
  return results?.[0][1];
}

const incrKey = returnIfExecuted(
  (client, logger, /** @type {Key} */ key, /** @type {Seconds} */ expires = 0) => {
    if (!expires)
      return count(client, logger, { scripts: INCREMENT, key, args: [], plain: () => client.incr(key) });

    const scripts = VALID_EXPIRY.test(String(expires)) ? INCREMENT_AND_EXPIRE : undefined;
    const plain = () => incrementInTransaction(client, logger, key, expires);
    return count(client, logger, { scripts, key, args: [String(expires)], plain });
  },
  toCounter,
  (key) => `incrKey: error incrementing ${key}`
);

const decrKey = returnIfExecuted(
  (client, logger, /** @type {Key} */ key) =>
    count(client, logger, { scripts: DECREMENT, key, args: [], plain: () => client.decr(key) }),
  toCounter,
  (key) => `decrKey: error decrementing ${key}`
);

const decrKeyIfExists = returnIfExecuted(
  (client, logger, /** @type {Key} */ key) => {
    const plain = () => client.eval(PLAIN_DECREMENT_IF_EXISTS, 1, key);
    return count(client, logger, { scripts: DECREMENT_IF_EXISTS, key, args: [], plain });
  },
  toCounter,
  (key) => `decrKeyIfExists: error decrementing ${key}`
);

module.exports = { decrKey, decrKeyIfExists, incrKey, overwriting };
