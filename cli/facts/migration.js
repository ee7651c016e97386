'use strict';

const { fromText, translated } = require('../shared/address');
const {
  KEY,
  TLS_ABOVE,
  acceptedConnectionsOf,
  hasOldLogin,
  isDefaultUserOff,
  isPlainApp,
  whoIs
} = require('./migration-progress');

/** @import { AppOptions, Client } from '../connection/types' */

/**
 * @typedef {object} MigrationFacts the state of a migration from one Redis to three
 * @property {string} [from] the address of the old Redis; undefined if only the switch to TLS remains
 * @property {string[]} left the clients that still use the old credentials or plain text
 * @property {boolean} [mayBeRejected] whether all of those may be connections that only receive NOAUTH
 */

/**
 * @param {Client} client of the master
 * @param {string} address as the Sentinels report it
 * @param {AppOptions} options of the app
 * @returns {Promise<MigrationFacts | undefined>}
 */
async function collectMigration(client, address, { tls, natMap }) {
  const { host, port } = fromText(address);
  const mapped = translated({ host, port }, natMap);

  try {
    const from = await client.get(KEY);
    if (from) {
      const old = (await acceptedConnectionsOf(client)).filter(hasOldLogin);
      const mayBeRejected =
        old.every(({ user }) => user === 'default') && (await isDefaultUserOff(client)) === undefined;
      return { from: String(from), left: whoIs(old), mayBeRejected };
    }

    if (!tls || mapped.host !== host || mapped.port !== port + TLS_ABOVE) return undefined;
    return { left: whoIs((await acceptedConnectionsOf(client)).filter(isPlainApp(port))) };
  } catch {
    // The users that `move` creates may run GET and CLIENT LIST, so no migration is in progress.
    return undefined;
  }
}

/**
 * @param {Client} client of a replica, which knows about the migration even if its master is down
 * @returns {Promise<string | undefined>} the address of the old Redis
 */
const oldRedisAt = async (client) => (await client.get(KEY).catch(() => undefined)) ?? undefined;

module.exports = { collectMigration, oldRedisAt };
