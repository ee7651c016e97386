'use strict';

const { fromText, translated } = require('../address');
const { KEY, TLS_ABOVE, connectionsOf, hasOldLogin, isPlainApp, whoIs } = require('../migration');

/**
 * @typedef {object} MigrationFacts of a master on the way from one Redis to three
 * @property {string} [from] address of the old Redis; without it, only TLS is left
 * @property {string[]} left who still has the old variables, or plain text
 */

/**
 * @param {any} client of the master
 * @param {string} address as announced
 * @param {any} options of the app
 * @returns {Promise<MigrationFacts | undefined>}
 */
async function collectMigration(client, address, { tls, natMap }) {
  const { host, port } = fromText(address);
  const mapped = translated({ host, port }, natMap);
  try {
    const from = await client.get(KEY);
    if (from) return { from: String(from), left: whoIs((await connectionsOf(client)).filter(hasOldLogin)) };
    if (!tls || mapped.host !== host || mapped.port !== port + TLS_ABOVE) return undefined;
    return { left: whoIs((await connectionsOf(client)).filter(isPlainApp(port))) };
  } catch {
    // The users that a move sets up are allowed GET and CLIENT LIST, so this is no move.
    return undefined;
  }
}

module.exports = { collectMigration };
