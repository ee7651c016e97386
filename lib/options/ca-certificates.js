'use strict';

// Finds the CA certificates that Node.js trusts by default.

const fs = require('node:fs');
const path = require('node:path');

/** These are OpenSSL's default paths in common Linux distributions. */
const FILES = ['/etc/ssl/cert.pem', '/usr/lib/ssl/cert.pem', '/etc/pki/tls/cert.pem'];
const FOLDERS = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

/** In a certificate folder, OpenSSL reads only files that are named after a subject hash. */
const HASHED_NAME = /^[0-9a-f]{8}\.\d+$/;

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

/** @type {readonly string[] | undefined} */
let cached;

/**
 * Returns the certificates as PEM. Like Node.js, this reads them only once. Node.js itself warns about
 * unreadable files at startup.
 */
function defaultCaCertificates() {
  cached ??= readCaCertificates();
  return [...cached];
}

/** @returns {string[]} */
function readCaCertificates() {
  const tls = /** @type {any} */ (require('node:tls'));
  const extra = () => read(process.env.NODE_EXTRA_CA_CERTS);
  if (usesOpenssl())
    return [...opensslCaCertificates(), ...extra()].filter((pem) => pem.includes('CERTIFICATE'));
  // This function exists since Node.js 22.15, and honours --use-system-ca.
  if (tls.getCACertificates) return tls.getCACertificates('default');
  return [...tls.rootCertificates, ...extra().filter((pem) => pem.includes('CERTIFICATE'))];
}

exports.defaultCaCertificates = defaultCaCertificates;
