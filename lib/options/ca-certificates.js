'use strict';

// Finds the CA certificates that Node.js trusts by default.

const fs = require('node:fs');
const path = require('node:path');

/** These are OpenSSL's default paths in common Linux distributions. */
const FILES = ['/etc/ssl/cert.pem', '/usr/lib/ssl/cert.pem', '/etc/pki/tls/cert.pem'];
const FOLDERS = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

/** In a certificate folder, OpenSSL reads only files that are named after a subject hash. */
const HASHED_NAME = /^[0-9a-f]{8}\.\d+$/;

const PLAIN_CERTIFICATE = /-----BEGIN (?:X509 )?CERTIFICATE-----[^-]+-----END [^-]+-----/g;

/** @param {string} flag */
function hasFlag(flag) {
  const given = [...process.execArgv, ...(process.env.NODE_OPTIONS ?? '').split(/\s+/)];
  return given.some((word) => word.replaceAll('_', '-') === flag);
}

/** Node.js uses OpenSSL's store if a flag says so, or if it was built that way, as in some distributions. */
function usesOpenssl() {
  if (hasFlag('--use-openssl-ca')) return true;
  const built = /** @type {any} */ (process.config).target_defaults?.defines ?? [];
  return built.includes('NODE_OPENSSL_CERT_STORE') && !hasFlag('--use-bundled-ca');
}

/**
 * @param {string | undefined} file
 * @returns {string[]} an empty array if the file cannot be read, as in OpenSSL
 */
function read(file) {
  try {
    return file ? [fs.readFileSync(file, 'latin1')] : [];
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

function opensslCaCertificates() {
  const { SSL_CERT_FILE, SSL_CERT_DIR } = process.env;
  const files = SSL_CERT_FILE ? [SSL_CERT_FILE] : FILES;
  const folders = SSL_CERT_DIR ? SSL_CERT_DIR.split(path.delimiter) : FOLDERS;
  return [...files.flatMap(read), ...folders.flatMap(readFolder)];
}

/** Node.js reads only plain certificates from this file, and none with trust settings. */
const extraCaCertificates = () =>
  read(process.env.NODE_EXTRA_CA_CERTS).flatMap((text) => text.match(PLAIN_CERTIFICATE) ?? []);

/**
 * The list at the first call, and what Node.js reported then. Node.js also reads its files only once.
 * @type {{list: readonly string[], reported?: readonly string[]} | undefined}
 */
let initial;

/**
 * Returns the certificates as PEM, and the same array until they change. Node.js itself warns about unreadable files
 * at startup.
 * @returns {readonly string[]}
 */
function defaultCaCertificates() {
  const tls = /** @type {any} */ (require('node:tls'));
  // This function exists since Node.js 22.15. It honours --use-system-ca and `tls.setDefaultCACertificates`, but does
  // not list the store of OpenSSL.
  const reported = tls.getCACertificates?.('default');
  if (!initial) {
    const base = usesOpenssl() ? opensslCaCertificates() : !reported && tls.rootCertificates;
    initial = { list: base ? [...base, ...extraCaCertificates()] : reported, reported };
  }
  return reported === initial.reported ? initial.list : reported;
}

exports.defaultCaCertificates = defaultCaCertificates;
