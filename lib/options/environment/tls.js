'use strict';

const { ConfigurationError, looksLikeKeyMaterial, maskedPath } = require('../configuration-error');
const { fileAccess } = require('../file-access');
const { warnOnce } = require('../lenient-option');
const { readPemFile } = require('../pem-file');
const { readFlag, omitUndefined, optionalName, quoteMasked, text, word } = require('./read');

const SWITCH = 'ENABLE_JAMBONES_REDIS_TLS';
const SENTINEL_SWITCH = 'JAMBONES_REDIS_SENTINEL_TLS';
const CA_FILE = 'JAMBONES_REDIS_TLS_CA_FILE';
const KEY_FILE = 'JAMBONES_REDIS_TLS_KEY_FILE';
const CERT_FILE = 'JAMBONES_REDIS_TLS_CERT_FILE';
const SERVER_NAME = 'JAMBONES_REDIS_TLS_SERVERNAME';

const CERTIFICATE = { name: 'a PEM certificate', mark: /-----BEGIN [A-Z0-9 ]*CERTIFICATE-----/ };
const PRIVATE_KEY = { name: 'a PEM private key', mark: /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----/ };

/**
 * @param {import('./read').Environment} env
 * @param {string} variable
 * @returns {string | undefined}
 */
function readPath(env, variable) {
  const raw = env[variable]?.trim();
  // `word` would take a # in a path for the start of a comment. So a path that exists is used as it is.
  if (raw && fileAccess.exists(raw)) return raw;
  return word(env, variable)?.replace(/^file:\/\//, '');
}

/**
 * @param {Buffer} content
 * @returns {string} the ASCII text of the file, even if it is UTF-16
 */
const asciiText = (content) => content.toString('latin1').replaceAll('\0', '');

/**
 * @param {string} variable
 * @param {string | undefined} file
 * @param {{ name: string, mark: RegExp }} kind
 * @returns {Buffer | undefined}
 */
function readPem(variable, file, { name, mark }) {
  if (file === undefined) return undefined;
  const content = readPemFile(variable, file, 'variable');
  if (mark.test(asciiText(content))) return content;
  const advice = asciiText(content).startsWith('LS0t')
    ? 'The content is base64, as Kubernetes displays secrets. Decode it.'
    : 'Check that the files are not mixed up, and convert DER to PEM.';
  throw new ConfigurationError(
    variable,
    `names the file "${maskedPath(file)}", which contains no ${name.slice(2)}. Expected ${name} (-----BEGIN ...-----). ${advice}`
  );
}

/** @param {string} variable the only one that is set, of the certificate's and the key's */
const describeUnpaired = (variable) =>
  `${variable} has no effect without ${variable === CERT_FILE ? KEY_FILE : CERT_FILE}, and is ignored`;

/** @param {import('./read').Environment} env */
function readCertificates(env) {
  const ca = readPath(env, CA_FILE);
  let cert = readPath(env, CERT_FILE);
  let key = readPath(env, KEY_FILE);

  // The certificate and the key may be in one file.
  if (cert && !key && fileContains(CERT_FILE, cert, PRIVATE_KEY)) key = cert;
  if (key && !cert && fileContains(KEY_FILE, key, CERTIFICATE)) cert = key;

  // As with realtimedb-helpers, half of a pair is ignored, but its file must be a readable PEM file.
  if (!cert !== !key) {
    const variable = cert ? CERT_FILE : KEY_FILE;
    readPem(variable, cert || key, cert ? CERTIFICATE : PRIVATE_KEY);
    warnOnce(describeUnpaired(variable), 'REDIS_OPTION_IGNORED');
    cert = key = undefined;
  }

  const files = omitUndefined({ ca, key, cert });
  return omitUndefined({
    ca: readPem(CA_FILE, ca, CERTIFICATE),
    key: readPem(KEY_FILE, key, PRIVATE_KEY),
    cert: readPem(CERT_FILE, cert, CERTIFICATE),
    // The paths let the addon load renewed certificates.
    files: fileAccess.isDirect && Object.keys(files).length > 0 ? files : undefined,
    servername: optionalName(env, SERVER_NAME, word)
  });
}

/**
 * @param {string} variable
 * @param {string} file
 * @param {{ mark: RegExp }} kind
 */
const fileContains = (variable, file, { mark }) =>
  (fileAccess.exists(file) || looksLikeKeyMaterial(file)) &&
  mark.test(asciiText(readPemFile(variable, file, 'variable')));

/**
 * With Sentinels, TLS applies to both the Sentinels and the data nodes. ioredis needs an option for each,
 * which realtimedb-helpers did not set.
 * @param {import('./read').Environment} env
 * @param {boolean} hasSentinels
 */
function tlsOptions(env, hasSentinels) {
  if (!readFlag(env, SWITCH)) {
    if (hasSentinels) checkSentinelTlsUnset(env);
    return {};
  }
  const tls = readCertificates(env);
  if (!hasSentinels) return { tls };
  const sentinelTLS = readFlag(env, SENTINEL_SWITCH) === false ? undefined : { ...tls };
  return omitUndefined({ tls, enableTLSForSentinelMode: true, sentinelTLS });
}

/** @param {import('./read').Environment} env */
function checkSentinelTlsUnset(env) {
  if (!readFlag(env, SENTINEL_SWITCH)) return;
  throw new ConfigurationError(
    SENTINEL_SWITCH,
    `is ${quoteMasked(/** @type {string} */ (text(env, SENTINEL_SWITCH)))}, but ${SWITCH} is off. Expected 0, false, no, off ` +
      `or no value: this variable only turns TLS off for the Sentinels. Set ${SWITCH}=1 for TLS.`
  );
}

module.exports = { CA_FILE, CERT_FILE, KEY_FILE, describeUnpaired, tlsOptions };
