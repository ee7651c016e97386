'use strict';

const { createClient } = require('../../connection/create-client');
const { fromText } = require('../../shared/address');
const { toObject } = require('../../connection/replies');
const { sentinelAccess } = require('../../connection/dial');

/** @import { AppOptions, Client } from '../../connection/types' */

/** Short, because the steps of a failover follow each other within tens of milliseconds. */
const POLL_INTERVAL_MS = 50;
const COMMAND_TIMEOUT_MS = 1000;

/**
 * @param {Client} client
 * @param {string} name of the master
 * @returns {Promise<string>} the state of the master according to this Sentinel
 */
async function masterState(client, name) {
  try {
    const [address, reply] = await Promise.all([
      /** @type {Promise<string[] | null>} */ (client.call('sentinel', 'get-master-addr-by-name', name)),
      client.call('sentinel', 'master', name).catch(() => [])
    ]);
    const { flags, 'failover-state': step, 'config-epoch': epoch } = toObject(reply);
    const parts = [`reports ${address?.join(':')}`, flags && `flags ${flags}`, epoch && `epoch ${epoch}`];
    return [...parts, step && `failover: ${step}`].filter(Boolean).join(', ');
  } catch (error) {
    return `does not reply (${/** @type {any} */ (error).code})`;
  }
}

/**
 * Prints each change in what a Sentinel reports, which shows the phases of a failover.
 * @param {string} address
 * @param {AppOptions} options of the app
 * @param {import('../../terminal/screen').Screen} screen
 * @returns {() => void} a function that stops watching
 */
function watchSentinel(address, options, screen) {
  const client = createClient({
    ...fromText(address),
    ...sentinelAccess(options),
    commandDeadline: COMMAND_TIMEOUT_MS,
    enableOfflineQueue: false
  });
  client.on('error', () => {});
  let isAsking = false;
  const timer = setInterval(async () => {
    // Only one request is in flight, so that changes are printed in order.
    if (isAsking || client.status === 'connecting') return;
    isAsking = true;
    const now = await masterState(client, String(options.name));
    isAsking = false;
    if (client.status !== 'end') screen.change(`Sentinel ${address}`, now);
  }, POLL_INTERVAL_MS);
  return () => {
    clearInterval(timer);
    client.disconnect();
  };
}

module.exports = { watchSentinel };
