'use strict';

const { execFileSync } = require('node:child_process');

/**
 * Signs a certificate request with the CA of `makeCertificates`.
 * @param {string} ca path of the CA's certificate, next to its key
 * @param {string} request path
 * @param {string} certificate path of the result
 * @param {string} [extensions] path
 */
function signRequest(ca, request, certificate, extensions) {
  const authority = ['-CA', ca, '-CAkey', ca.replace('.crt', '.key'), '-CAcreateserial', '-days', '99'];
  const more = extensions ? ['-extfile', extensions] : [];
  execFileSync('openssl', ['x509', '-req', '-in', request, ...authority, ...more, '-out', certificate], {
    stdio: 'ignore'
  });
}

module.exports = { signRequest };
