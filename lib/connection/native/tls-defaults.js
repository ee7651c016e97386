'use strict';

// The defaults of `node:tls` that flags or the application can change, in the form that the addon takes.

const { ConfigurationError } = require('../../options/configuration-error');

/** The record header, the handshake header, the version and the random bytes of a ClientHello (RFC 8446, 4.1.2). */
const SESSION_ID_OFFSET = 5 + 4 + 2 + 32;
const SUPPORTED_GROUPS = 10;

/** @typedef {{cipherSuites?: number[], groups?: number[]}} Algorithms by IANA number; an absent list allows all */

/**
 * Reads a list of 16-bit numbers that begins with its size in bytes.
 * @param {Buffer} hello
 * @param {number} at
 */
const numbersAt = (hello, at) =>
  Array.from({ length: hello.readUInt16BE(at) / 2 }, (_, n) => hello.readUInt16BE(at + 2 + 2 * n));

/** @param {Buffer} hello @returns {Algorithms} */
function algorithmsIn(hello) {
  const suitesAt = SESSION_ID_OFFSET + 1 + hello.readUInt8(SESSION_ID_OFFSET);
  const compressionAt = suitesAt + 2 + hello.readUInt16BE(suitesAt);
  const extensionsAt = compressionAt + 1 + hello.readUInt8(compressionAt);
  /** @type {number[]} */
  let groups = [];
  for (let at = extensionsAt + 2; at < hello.length; at += 4 + hello.readUInt16BE(at + 2))
    if (hello.readUInt16BE(at) === SUPPORTED_GROUPS) groups = numbersAt(hello, at + 4);
  return { cipherSuites: numbersAt(hello, suitesAt), groups };
}

/**
 * Only OpenSSL can interpret a cipher list such as `HIGH:!AES128`, and Node.js has no function that returns the result.
 * So Node.js begins a handshake on a stream in memory, and its first message tells what it offers.
 * @returns {Algorithms}
 */
function offeredByNode() {
  const { Duplex } = require('node:stream');
  /** @type {Buffer | undefined} */
  let hello;
  const socket = new Duplex({
    read() {},
    write(chunk, _, done) {
      hello ??= chunk;
      done();
    }
  });

  try {
    require('node:tls')
      .connect({ socket, ca: [], minVersion: 'TLSv1.2', maxVersion: 'TLSv1.3' })
      .on('error', () => {})
      .destroy();
    return hello ? algorithmsIn(hello) : {};
  } catch (cause) {
    const reason = `is rejected by Node.js: ${/** @type {Error} */ (cause).message}`;
    const settings = '--tls-cipher-list, tls.DEFAULT_CIPHERS or tls.DEFAULT_ECDH_CURVE';
    throw new ConfigurationError(settings, reason, { cause });
  }
}

/** @type {{ciphers: string, curves: string, algorithms: Algorithms} | undefined} */
let known;

/** @returns {Algorithms} those that `tls.DEFAULT_CIPHERS` and `tls.DEFAULT_ECDH_CURVE` allow */
function allowedAlgorithms() {
  const { DEFAULT_CIPHERS: ciphers, DEFAULT_ECDH_CURVE: curves } = require('node:tls');
  if (ciphers === require('node:crypto').constants.defaultCoreCipherList && curves === 'auto') return {};
  if (!known || known.ciphers !== ciphers || known.curves !== curves)
    known = { ciphers, curves, algorithms: offeredByNode() };
  return known.algorithms;
}

/** @returns {number | undefined} the security level of OpenSSL that `--tls-cipher-list` or the application has set */
function securityLevel() {
  const level = /^.*@SECLEVEL=([0-5])/.exec(require('node:tls').DEFAULT_CIPHERS)?.[1];
  return level === undefined ? undefined : Number(level);
}

/**
 * @param {any} options `tls` or `sentinelTLS`
 * @returns {Function} the `checkServerIdentity` that `tls.connect` would call
 */
const identityCheckOf = (options) =>
  ({ ...options }).checkServerIdentity || require('node:tls').checkServerIdentity;

/**
 * Tests for the original `tls.checkServerIdentity`, whose rules the addon applies itself. The application may replace it
 * before this package is loaded, so only its source identifies it. A function that is not recognized is called.
 * @param {Function} check
 */
const isBuiltInCheck = (check) =>
  check === require('node:tls').checkServerIdentity &&
  Function.prototype.toString
    .call(check)
    .includes('new ERR_TLS_CERT_ALTNAME_INVALID(reason, hostname, cert)');

module.exports = { allowedAlgorithms, identityCheckOf, isBuiltInCheck, securityLevel };
