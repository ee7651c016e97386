'use strict';

// A server without a password is not open to everyone if it admits only clients with a certificate.

const { fromText, translated } = require('../shared/address');
const { ask, dial, nodeAccess, sentinelAccess } = require('../connection/dial');
const { parseInfo, toObject } = require('../connection/replies');

/** @import { Access, AppOptions } from '../connection/types' */

/** With TLS 1.3, a server rejects a client after the handshake, and the reset may overtake its alert. */
const REJECTED = /^(?:ERR_REDIS_TLS|ECONNRESET|EPIPE|EIO)$/;

/**
 * @param {import('../shared/types').Address} server
 * @param {Access} access
 * @returns {Promise<boolean>} false if the server has a port without TLS, or does not tell
 */
async function hasOnlyTlsPort(server, access) {
  const { client } = await dial({ ...server, ...access });
  if (!client) return false;
  try {
    const { port } = toObject(await ask(client, [], 'config', 'get', 'port'));
    if (port !== undefined) return port === '0';
    // A Sentinel has no CONFIG. INFO shows the TLS port only if there is no other.
    const { tcp_port: shown } = parseInfo(await ask(client, [], 'info', 'server'));
    return Number(shown) === translated(server, access.natMap).port;
  } finally {
    client.disconnect();
  }
}

/**
 * Connects without the certificate, because a Sentinel does not show `tls-auth-clients`.
 * @param {import('../shared/types').Address} server
 * @param {Access} access with which the server accepts a connection
 * @returns {Promise<boolean>}
 */
async function needsCertificate(server, access) {
  const { cert, key, files, ...anonymous } = access.tls ?? {};
  const { client, reach } = await dial({ ...server, ...access, tls: anonymous });
  client?.disconnect();

  // The certificate stands for a user, and the default user is locked on every port.
  if (reach.code === 'ERR_REDIS_AUTH') return true;
  return REJECTED.test(reach.code ?? '') && hasOnlyTlsPort(server, access);
}

/**
 * Adds `needsCertificate` to the servers that have accepted the apps with a certificate and without a password.
 * @param {import('./types').Facts} facts
 * @param {AppOptions} options of the app
 */
async function collectCertificateDemand({ nodes, sentinels }, options) {
  const servers = [
    ...nodes.map((server) => ({ server, access: nodeAccess(options) })),
    ...sentinels.map((server) => ({ server, access: sentinelAccess(options) }))
  ];
  const examined = servers
    .filter(({ server, access }) => server.reach.ok && access.tls?.cert && !access.password)
    .map(async ({ server, access }) => {
      server.needsCertificate = await needsCertificate(fromText(server.address), access);
    });
  await Promise.all(examined);
}

module.exports = { collectCertificateDemand };
