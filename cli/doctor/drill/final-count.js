'use strict';

// Reads the test writes back at the end of a drill. The server may be down, so every step has a time limit.

const { TIMEOUT_MS, ask, dial, nodeAccess } = require('../../connection/dial');
const { parseInfo } = require('../../connection/replies');

/** @import { AppOptions, Client } from '../../connection/types' */
/** @import { Address } from '../../shared/types' */
/** @import { TestWriter } from '../test-writer' */

/**
 * @typedef {object} FinalCount
 * @property {string[]} [items] of the list
 * @property {string} [unchecked] why they are unknown
 * @property {string} [runId] of the server to which a new connection has led
 */

/** @param {Client} client */
const withDeadline = (client) => client.withOptions({ deadline: TIMEOUT_MS });

/**
 * @param {Client} client
 * @returns {Promise<string | undefined>} undefined if the server hides it or does not reply
 */
const runIdOf = async (client) => parseInfo(await ask(withDeadline(client), [], 'info', 'server')).run_id;

/**
 * @param {Client} client
 * @param {TestWriter} writer
 * @returns {Promise<FinalCount>}
 */
const countOn = (client, writer) =>
  writer.takeItems(withDeadline(client)).then(
    (items) => ({ items }),
    (/** @type {Error} */ { message }) => ({ unchecked: message })
  );

/**
 * Counts on a new connection, because the drill's client may have stayed on the old primary.
 * @param {AppOptions & Address} options of the app
 * @param {TestWriter} writer
 * @returns {Promise<FinalCount>}
 */
async function countAtAddress(options, writer) {
  const { client, reach } = await dial({ host: options.host, port: options.port, ...nodeAccess(options) });
  if (!client) return { unchecked: reach.message };
  try {
    return { runId: await runIdOf(client), ...(await countOn(client, writer)) };
  } finally {
    client.disconnect();
  }
}

module.exports = { countAtAddress, countOn, runIdOf, withDeadline };
