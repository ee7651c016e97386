'use strict';

const { cleanUp } = require('./multi-step/clean-up');
const { PIPELINE_SIZE } = require('./multi-step/pages');
const { readCalls } = require('./multi-step/read-calls');
const { CALL_SET } = require('../utils');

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
 * @param {import('./types').Context} context
 * @param {string | import('./multi-step/read-calls').CallQuery} query the sid of an account, or a filter
 * @returns {Promise<Record<string, string>[]>}
 */
async function listCalls({ client, logger }, query) {
  const { accountSid, direction, from, to, callStatus } =
    typeof query === 'string' ? { accountSid: query } : query;
  const { calls, expired, error } = await readCalls(client, { accountSid, direction, from, to, callStatus });
  if (error) logger.error(error, `listCalls: error reading the calls of account ${accountSid}`);
  if (expired.length) await cleanUp(client, logger, 'listCalls', (it) => removeEntries(it, expired));
  logger.debug(`listCalls: ${calls.length} calls`);
  return calls;
}

module.exports = { listCalls };
