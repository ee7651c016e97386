'use strict';

// Checks the files from which `setup` derives others, before it writes the first one.

const { X509Certificate } = require('node:crypto');
const fs = require('node:fs');
const { readFile } = require('../deployment/file-access');
const { Refusal } = require('../deployment/servers');
const { ifReadable } = require('../shared/processes');

/** @typedef {import('../deployment/folder').DeploymentFolder} DeploymentFolder */

/** OpenSSL finds a certificate only at the start of a line, or after a byte-order mark there. */
const BEGIN = /^\uFEFF?-----BEGIN [A-Z\d ]*CERTIFICATE(?! REQUEST)/gm;
const CERTIFICATE = /(?<=^\uFEFF?)-----BEGIN [A-Z\d ]*CERTIFICATE-----[^-]+-----END [A-Z\d ]+-----(?=\s*$)/gm;

/**
 * @param {string} file
 * @returns {X509Certificate[]} empty if the file is missing or not in PEM, or if one of its certificates is damaged
 */
function certificatesIn(file) {
  const text = ifReadable(() => readFile(file)) ?? '';
  const certificates =
    ifReadable(() => text.match(CERTIFICATE)?.map((pem) => new X509Certificate(pem))) ?? [];
  return certificates.length === text.match(BEGIN)?.length ? certificates : [];
}

/**
 * @param {X509Certificate[]} cas
 * @param {X509Certificate[]} chain of a server
 */
const isTrusted = (cas, chain) =>
  chain.some((link) =>
    cas.some((ca) => link.raw.equals(ca.raw) || (link.checkIssued(ca) && link.verify(ca.publicKey)))
  );

/**
 * @param {DeploymentFolder} folder
 * @param {boolean} issuesCertificates whether all servers are about to get a certificate from that CA
 */
function checkCa({ servers }, issuesCertificates) {
  const tlsFolders = servers.flatMap(({ folder }) => [`${folder}/redis/tls`, `${folder}/sentinel/tls`]);
  const cas = certificatesIn('ca.crt');
  if (cas.length === 0) {
    const copy = tlsFolders.map((tls) => `${tls}/ca.crt`).find((file) => certificatesIn(file).length > 0);
    throw new Refusal(
      'ca.crt must have complete certificates in PEM format, but it is missing, empty or damaged, ' +
        `or in another format such as DER or UTF-16. Restore it from ${copy ?? 'a backup'}.`
    );
  }
  if (issuesCertificates) return;

  for (const tls of tlsFolders) {
    const chain = certificatesIn(`${tls}/redis.crt`);
    if (isTrusted(cas, chain) || !isTrusted(certificatesIn(`${tls}/ca.crt`), chain)) continue;
    throw new Refusal(
      `ca.crt lacks the CA of ${tls}/redis.crt, so that server would be locked out. ` +
        `Add the certificates of ${tls}/ca.crt to it, until all servers have a certificate from the new CA.`
    );
  }
}

/**
 * @param {DeploymentFolder} folder
 * @param {{issuesCertificates?: boolean, changesAddress?: boolean}} [change]
 */
function checkSources(folder, { issuesCertificates = false, changesAddress = false } = {}) {
  const { servers, old } = folder;
  const ofServers = servers.flatMap((server) =>
    ['compose.yaml', 'revisions'].map((name) => `${server.folder}/${name}`)
  );
  const withAddresses = old || changesAddress ? ['tls.env'] : [];
  // `readFile` refuses a file that is too large, or is not text.
  for (const name of ['operator.env', ...withAddresses, ...ofServers])
    if (fs.existsSync(name)) readFile(name);

  checkCa(folder, issuesCertificates);
}

module.exports = { checkSources };
