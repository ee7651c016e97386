'use strict';

const { randomUUID } = require('node:crypto');
const { catchAndLog } = require('./shared/catch-and-log');
const { cleanUp } = require('./multi-step/clean-up');
const { PIPELINE_SIZE } = require('./multi-step/pages');
const { readCalls } = require('./multi-step/read-calls');
const { purgeDeadCalls } = require('./multi-step/purge-dead-calls');
const { scriptOrPlain } = require('./scripts/script-refusal');
const { CALL_SET, PURGE_CALLS_LOCK_KEY } = require('../utils');

/**
 * Removes entries from the set of calls, in commands that are small enough not to block the server.
 * @param {import('./types').Client} client
 * @param {string[]} keys
 */
async function removeEntries(client, keys) {
  for (let at = 0; at < keys.length; at += PIPELINE_SIZE)
    await client.zrem(CALL_SET, keys.slice(at, at + PIPELINE_SIZE));
}

/**
 * Lists the calls of an account. After an error, it returns the calls that were read before the error.
 * @param {import('./types').Client} client
 * @param {import('./types').Logger} logger
 * @param {string | import('./multi-step/read-calls').CallQuery} query the sid of an account, or a filter
 * @returns {Promise<Record<string, string>[]>}
 */
async function listCalls(client, logger, query) {
  const { accountSid, direction, from, to, callStatus } =
    typeof query === 'string' ? { accountSid: query } : query;
  const { calls, expired, error } = await readCalls(client, { accountSid, direction, from, to, callStatus });
  if (error) logger.error(error, `listCalls: error reading the calls of account ${accountSid}`);
  if (expired.length) await cleanUp(client, logger, 'listCalls', (it) => removeEntries(it, expired));
  logger.debug(`listCalls: ${calls.length} calls`);
  return calls;
}

/**
 * Every api-server worker purges at startup and every 10 minutes. If one crashes during a purge, the others
 * wait this long.
 */
const LOCK_TTL_SECONDS = 60;

// A purge that took longer than its lock must not release the lock of the next process.
const RELEASE_LOCK = `
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('DEL', KEYS[1])`;

/**
 * @param {import('./types').Client} client
 * @param {import('./types').Logger} logger
 * @param {string} token
 */
const releaseLock = (client, logger, token) =>
  scriptOrPlain(client, logger, {
    script: RELEASE_LOCK,
    keys: [PURGE_CALLS_LOCK_KEY],
    args: [token],
    plain: async () => (await client.get(PURGE_CALLS_LOCK_KEY)) === token && client.del(PURGE_CALLS_LOCK_KEY)
  });

/**
 * @param {import('./types').Client} client
 * @param {import('./types').Logger} logger
 * @returns {Promise<number | undefined>} undefined if another process is purging
 */
async function purgeCalls(client, logger) {
  const token = randomUUID();
  let count = 0;
  try {
    if (!(await client.set(PURGE_CALLS_LOCK_KEY, token, 'EX', LOCK_TTL_SECONDS, 'NX'))) return undefined;
    const { purged, error } = await purgeDeadCalls(client, logger);
    count = purged;
    if (error) logger.error(error, 'purgeCalls: error scanning the set of calls');
    await releaseLock(client, logger, token);
  } catch (err) {
    logger.error(err, 'purgeCalls: error acquiring or releasing the lock');
  }
  logger.info(`purgeCalls: removed ${count} expired entries from the set of calls`);
  return count;
}

// An existing counter is a string, as Redis stores it; a missing one is the number 0. Callers convert both.
const getCallCount = catchAndLog(
  async (client, _logger, /** @type {string} */ accountSid) => {
    const [inbound, outbound] = await Promise.all([
      client.get(`incalls:account:${accountSid}`),
      client.get(`outcalls:account:${accountSid}`)
    ]);
    return { inbound: inbound || 0, outbound: outbound || 0 };
  },
  (accountSid) => `getCallCount: error reading the counters of account ${accountSid}`
);

module.exports = {
  getCallCount,
  listCalls,
  purgeCalls
};
