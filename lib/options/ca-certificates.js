'use strict';

// Finds the CA certificates that Node.js trusts by default.

const fs = require('node:fs');
const path = require('node:path');

/** The default paths of the OpenSSL in Node.js, and those of a shared OpenSSL in common Linux distributions. */
const OPENSSL_FOLDERS = /** @type {any} */ (process.config).variables?.node_shared_openssl
  ? ['/etc/ssl', '/usr/lib/ssl', '/etc/pki/tls']
  : ['/etc/ssl'];

/** In a certificate folder, OpenSSL reads only files that are named after a subject hash. */
const HASHED_NAME = /^[0-9a-f]{8}\.\d+$/;

const CERTIFICATE = /^-----BEGIN [A-Z0-9 ]*CERTIFICATE-----[^-]+-----END [^-]+-----/gm;

/** Some distributions build Node.js so that it uses OpenSSL's store by default. */
const IS_BUILT_FOR_OPENSSL_STORE = Boolean(
  /** @type {any} */ (process.config).target_defaults?.defines?.includes('NODE_OPENSSL_CERT_STORE')
);

/**
 * Returns a variable as Node.js has read it at startup, before the application or dotenv could change it. Only Linux
 * keeps that value.
 * @param {string} name
 */
function variableAtStart(name) {
  const [environment] = read('/proc/self/environ');
  if (environment === undefined) return process.env[name];
  const entry = environment.split('\0').find((one) => one.startsWith(`${name}=`));
  return entry?.slice(name.length + 1);
}

/** The flags of this process, of which the last one counts. */
function flags() {
  const hasEnvFile = process.execArgv.some((flag) => flag.startsWith('--env-file'));
  const options = variableAtStart('NODE_OPTIONS') ?? (hasEnvFile ? process.env.NODE_OPTIONS : undefined);
  return [...(options ?? '').split(/[\s"]+/), ...process.execArgv].map((flag) => flag.replaceAll('_', '-'));
}

function usesOpensslStore() {
  const flag = flags()
    .filter((one) => /^--(?:(?:no-)?use-openssl|use-bundled)-ca$/.test(one))
    .at(-1);
  return flag ? flag === '--use-openssl-ca' : IS_BUILT_FOR_OPENSSL_STORE;
}

/**
 * @param {string | undefined} file
 * @returns {string[]} an empty array if the file cannot be read, as in OpenSSL
 */
function read(file) {
  try {
    return file ? [fs.readFileSync(file, 'utf8')] : [];
  } catch {
    return [];
  }
}

/** @param {string} folder */
function readFolder(folder) {
  try {
    return fs
      .readdirSync(folder)
      .filter((name) => HASHED_NAME.test(name))
      .flatMap((name) => read(path.join(folder, name)));
  } catch {
    return [];
  }
}

function opensslStore() {
  const { SSL_CERT_FILE, SSL_CERT_DIR } = process.env;
  const defaults = (/** @type {string} */ name) => OPENSSL_FOLDERS.map((folder) => path.join(folder, name));
  const files = SSL_CERT_FILE === undefined ? defaults('cert.pem') : [SSL_CERT_FILE];
  const folders = SSL_CERT_DIR?.split(path.delimiter) ?? defaults('certs');
  return [...files.flatMap(read), ...folders.flatMap(readFolder)];
}

/**
 * Tests whether Node.js trusts a CA of OpenSSL's store that it does not report. A context looks up the issuer of its own
 * certificate among the default CAs, and nothing else shows whether `tls.setDefaultCACertificates` has removed them.
 * @param {string[]} store
 * @param {readonly string[]} reported
 */
function isStoreInUse(store, reported) {
  const known = reported.join('').replace(/\s/g, '');
  const hasUnreportedIssuer = (/** @type {string} */ cert) => {
    try {
      const issuer = require('node:tls').createSecureContext({ cert }).context.getIssuer();
      return Boolean(issuer) && !known.includes(issuer.toString('base64'));
    } catch {
      // The certificate is damaged, or too weak for a context.
      return false;
    }
  };
  return store.some((text) => text.match(CERTIFICATE)?.some(hasUnreportedIssuer));
}

/**
 * Adds what Node.js trusts but does not report: OpenSSL's store, and NODE_EXTRA_CA_CERTS if the variable was removed
 * after the start. Neither counts after `tls.setDefaultCACertificates`.
 * @param {readonly string[]} reported
 * @returns {readonly string[]}
 */
function completeCas(reported) {
  const tls = require('node:tls');
  const extra = tls.getCACertificates('extra');
  // A list that the application has set is reported in another order and format.
  const isOriginal = tls.rootCertificates.every((ca, n) => ca === reported[n]);
  if (isOriginal) return [...new Set([...(usesOpensslStore() ? opensslStore() : reported), ...extra])];
  if (reported.length > extra.length) return reported;
  const store = opensslStore();
  return isStoreInUse(store, reported) ? [...store, ...extra] : reported;
}

/**
 * The last result, and what Node.js reported then. Node.js also reads its files only once.
 * @type {{list: readonly string[], reported: readonly string[]} | undefined}
 */
let last;

/**
 * Returns the certificates as PEM, and the same array until they change. Node.js itself warns about unreadable files
 * at startup.
 * @returns {readonly string[]}
 */
function defaultCaCertificates() {
  const reported = require('node:tls').getCACertificates('default');
  if (!last) last = { list: completeCas(reported), reported };
  else if (reported !== last.reported) last = { list: reported, reported };
  return last.list;
}

exports.defaultCaCertificates = defaultCaCertificates;
