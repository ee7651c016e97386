'use strict';

// The authorities that Node.js trusts by default.

const fs = require('node:fs');
const path = require('node:path');

/** Default paths of OpenSSL in the distributions. */
const FILES = ['/etc/ssl/cert.pem', '/usr/lib/ssl/cert.pem', '/etc/pki/tls/cert.pem'];
const FOLDERS = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

/** In such a folder, OpenSSL reads files whose name is the hash of a subject. */
const HASHED_NAME = /^[0-9a-f]{8}\.\d+$/;

/** @param {string} flag */
function hasFlag(flag) {
  const given = [...process.execArgv, ...(process.env.NODE_OPTIONS ?? '').split(/\s+/)];
  return given.some((word) => word.replaceAll('_', '-') === flag);
}

/** By the flag, or because Node.js was built this way, as in some distributions. */
function usesOpenssl() {
  if (hasFlag('--use-openssl-ca')) return true;
  const built = /** @type {any} */ (process.config).target_defaults?.defines ?? [];
  return built.includes('NODE_OPENSSL_CERT_STORE') && !hasFlag('--use-bundled-ca');
}

/** @param {string | undefined} file @returns {string[]} empty if it cannot be read, as in OpenSSL */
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
 * Certificates in PEM. Like Node.js, this reads them only once; Node.js warns about unreadable files when it
 * starts.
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
  // Since Node.js 22.15. Includes --use-system-ca.
  if (tls.getCACertificates) return tls.getCACertificates('default');
  return [...tls.rootCertificates, ...extra().filter((pem) => pem.includes('CERTIFICATE'))];
}

exports.defaultCaCertificates = defaultCaCertificates;
