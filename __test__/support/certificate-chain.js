'use strict';

// Generates certificate chains with chosen properties, using the openssl command.

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

/**
 * @typedef {object} Spec
 * @property {string} [key] a name in KEY_TYPES; P-256 by default
 * @property {string} [subject]
 * @property {string | null} [extensions] in the syntax of openssl; null for none (X.509 version 1)
 * @property {string} [digest] that the issuer signs with
 * @property {boolean} [pss] whether the issuer signs with RSA-PSS
 * @property {[number, number]} [days] start and end of the validity, counted from today
 */

/** @type {Record<string, string>} */
const KEY_TYPES = {
  'P-256': 'EC -pkeyopt ec_paramgen_curve:P-256',
  'P-384': 'EC -pkeyopt ec_paramgen_curve:P-384',
  'P-521': 'EC -pkeyopt ec_paramgen_curve:P-521',
  'RSA-1024': 'RSA -pkeyopt rsa_keygen_bits:1024',
  'RSA-2048': 'RSA -pkeyopt rsa_keygen_bits:2048',
  'RSA-PSS': 'RSA-PSS -pkeyopt rsa_keygen_bits:2048',
  Ed25519: 'ED25519',
  Ed448: 'ED448'
};

const CA_EXTENSIONS = 'basicConstraints=critical,CA:TRUE';
const SERVER_EXTENSIONS = 'subjectAltName=IP:127.0.0.1,DNS:localhost';
const CA_CONFIG = `[ca]
default_ca=own
[own]
database=index
new_certs_dir=.
rand_serial=yes
unique_subject=no
policy=any
[any]
organizationName=optional
commonName=optional
`;

/** @param {number} days */
const dateIn = (days) =>
  `${new Date(Date.now() + days * 86_400_000).toISOString().replace(/\D/g, '').slice(0, 14)}Z`;

/**
 * Creates a root CA, any intermediate CAs, and a leaf. A single spec gives a self-signed leaf.
 * @param {...Spec} specs the root first
 * @returns {{ca: string, cert: string, key: string, levels: string[]}} in PEM; `cert` includes the intermediates, and
 *   `levels` has each certificate, the root first
 */
function certificateChain(...specs) {
  const cwd = temporaryFolder('chain-');
  const openssl = (/** @type {string} */ words) =>
    execFileSync('openssl', words.split(' ').filter(Boolean), { cwd, stdio: 'pipe' });
  const read = (/** @type {string} */ name) => fs.readFileSync(path.join(cwd, name), 'utf8');
  fs.writeFileSync(path.join(cwd, 'config'), CA_CONFIG);
  fs.writeFileSync(path.join(cwd, 'index'), '');
  const last = specs.length - 1;
  for (const [n, spec] of specs.entries()) {
    const { key = 'P-256', subject = `/O=Firm/CN=level-${n}`, digest = 'sha256', days = [-1, 90] } = spec;
    const { extensions = n === last ? SERVER_EXTENSIONS : CA_EXTENSIONS } = spec;
    fs.writeFileSync(path.join(cwd, 'extensions'), `${extensions}\n`);
    openssl(`genpkey -algorithm ${KEY_TYPES[key]} -out ${n}.key`);
    openssl(`req -new -key ${n}.key -subj ${subject} -out request`);
    const issuer = n === 0 ? '-selfsign -keyfile 0.key' : `-cert ${n - 1}.crt -keyfile ${n - 1}.key`;
    openssl(
      `ca -batch -notext -config config -in request -out ${n}.crt ${issuer} -md ${digest} ` +
        `-startdate ${dateIn(days[0])} -enddate ${dateIn(days[1])} ` +
        `${extensions === null ? '' : '-extfile extensions'} ${spec.pss ? '-sigopt rsa_padding_mode:pss' : ''}`
    );
  }
  const levels = specs.map((_, n) => read(`${n}.crt`));
  const sent = levels.slice(Math.min(1, last));
  return { ca: read('0.crt'), cert: sent.reverse().join(''), key: read(`${last}.key`), levels };
}

module.exports = { CA_EXTENSIONS, SERVER_EXTENSIONS, certificateChain };
