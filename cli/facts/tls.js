'use strict';

const fs = require('node:fs');
const net = require('node:net');
const tls = require('node:tls');
const { fromText, translated } = require('../shared/address');

/** @import { AppOptions } from '../connection/types' */

const TIMEOUT_MS = 2000;
const DAY_MS = 86_400_000;
const MAX_WARNING_PERIOD_MS = 30 * DAY_MS;
/** The object identifier of the extended key usage `clientAuth`. */
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';

/**
 * The rule of the warning REDIS_TLS_EXPIRING (src/tls/expiry.rs).
 * @param {tls.PeerCertificate} certificate
 * @returns {boolean} true in the last third of its lifetime, but at most 30 days before its end
 */
function needsRenewal(certificate) {
  const [start, end] = [certificate.valid_from, certificate.valid_to].map(Date.parse);
  return end - Date.now() < Math.min((end - start) / 3, MAX_WARNING_PERIOD_MS);
}

/**
 * @param {any} name of a certificate
 * @returns {string | undefined}
 */
const commonName = (name) => name?.CN ?? name?.O;

/**
 * @param {tls.DetailedPeerCertificate} certificate a root certificate is its own issuer
 * @returns {tls.DetailedPeerCertificate[]} that certificate and its CAs, ending with the root
 */
function withIssuers(certificate) {
  const chain = new Set([certificate]);
  for (const { issuerCertificate } of chain) if (issuerCertificate) chain.add(issuerCertificate);
  return [...chain];
}

/**
 * @param {tls.DetailedPeerCertificate} certificate
 * @returns {string[]} the names of the CAs, ending with the root
 */
function chainOf(certificate) {
  const [, ...cas] = withIssuers(certificate);
  const names = cas.length > 0 ? cas.map(({ subject }) => subject) : [certificate.issuer];
  return names.map((name) => commonName(name) ?? '?');
}

/**
 * OpenSSL applies the extended key usage of a CA to the certificates below it. Without that extension, all uses are
 * allowed.
 * @param {tls.DetailedPeerCertificate} certificate
 */
const lacksClientAuth = (certificate) =>
  withIssuers(certificate).some(({ ext_key_usage: uses }) => uses && !uses.includes(CLIENT_AUTH));

/**
 * @param {tls.TLSSocket} socket
 * @param {string} host
 * @returns {Partial<import('./types').TlsFacts>}
 */
function inspect(socket, host) {
  const certificate = socket.getPeerCertificate(true);
  const code = socket.authorizationError;
  const problem = tls.checkServerIdentity(host, certificate);
  return {
    ok: true,
    authorized: socket.authorized,
    // A string or an Error, depending on the kind of failure.
    code: code ? String(/** @type {any} */ (code).code ?? code) : undefined,
    protocol: socket.getProtocol() ?? undefined,
    subject: commonName(certificate.subject),
    names: certificate.subjectaltname,
    issuer: commonName(certificate.issuer),
    chain: chainOf(certificate),
    lacksClientAuth: lacksClientAuth(certificate),
    validTo: certificate.valid_to,
    daysLeft: Math.floor((Date.parse(certificate.valid_to) - Date.now()) / DAY_MS),
    needsRenewal: needsRenewal(certificate),
    validFrom: certificate.valid_from,
    checkedAt: new Date().toISOString().slice(0, 'YYYY-MM-DD'.length),
    validAtInstallation: fs.statSync(__filename).ctimeMs < Date.parse(certificate.valid_to),
    nameProblem: problem?.message
  };
}

/**
 * Reads the certificate of a server, even if it is not valid. Sends no command.
 * @param {string} address
 * @param {AppOptions} options of the app
 * @returns {Promise<import('./types').TlsFacts>}
 */
function collectTls(address, { tls: { ca, cert, key, servername: name } = {}, natMap = {} }) {
  const { host, port } = translated(fromText(address), natMap);
  const servername = net.isIP(name ?? host) ? undefined : (name ?? host);
  const options = { host, port, ca, cert, key, servername, rejectUnauthorized: false };

  return new Promise((resolve) => {
    /** @type {tls.TLSSocket | undefined} */
    let socket;
    const settle = (/** @type {Partial<import('./types').TlsFacts>} */ facts) => {
      socket?.destroy();
      resolve({ address, ok: false, ...facts });
    };

    try {
      socket = tls.connect(options);
    } catch (error) {
      // OpenSSL rejects some client certificates that the client accepts, for example those with a short
      // key.
      settle({ failure: /** @type {Error} */ (error).message });
      return;
    }

    socket.setTimeout(TIMEOUT_MS, () =>
      settle({ failure: socket?.connecting ? 'ETIMEDOUT' : `no handshake within ${TIMEOUT_MS} ms` })
    );
    socket.once('error', (/** @type {any} */ error) => settle({ failure: error.code ?? error.message }));
    socket.once('secureConnect', () => {
      try {
        settle(inspect(/** @type {tls.TLSSocket} */ (socket), name ?? host));
      } catch (error) {
        // The certificate may have no subject.
        settle({ failure: /** @type {Error} */ (error).message });
      }
    });
  });
}

module.exports = { collectTls };
