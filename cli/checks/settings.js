'use strict';

// Advice has to name the variable that the app really uses, and several settings can come from more than one.

const { withManagedAlternative } = require('./managed-alternative');

/** @typedef {import('../connection/types').ConfigurationFacts} ConfigurationFacts */

/**
 * @param {ConfigurationFacts} configuration
 * @param {boolean} isSentinel whether the credentials are for a Sentinel rather than for a data node
 * @returns {{username: string, password: string}} the names of the variables
 */
function credentialVariables({ mode, variables }, isSentinel) {
  const nodePrefix = mode === 'sentinel' ? 'JAMBONES_REDIS_SENTINEL' : 'JAMBONES_REDIS';
  const prefix = isSentinel ? 'JAMBONES_REDIS_SENTINEL_SERVER' : nodePrefix;
  const file = `${prefix}_PASSWORD_FILE`;
  return { username: `${prefix}_USERNAME`, password: file in variables ? file : `${prefix}_PASSWORD` };
}

/**
 * @param {ConfigurationFacts} configuration
 * @returns {string} the variable that holds the port of a standalone Redis
 */
function portVariable({ variables }) {
  const hostHasPort = /(?:^[^:]*|\]):\d+$/.test(variables.JAMBONES_REDIS_HOST ?? '');
  return hostHasPort && !variables.JAMBONES_REDIS_PORT ? 'JAMBONES_REDIS_HOST' : 'JAMBONES_REDIS_PORT';
}

/** @param {ConfigurationFacts} configuration */
function untrustedCaAdvice({ variables, extraCaCerts }) {
  const ca = 'the certificate of the issuing CA, and any intermediate certificates';
  if (variables.JAMBONES_REDIS_TLS_CA_FILE) return `Add ${ca}, to the file in JAMBONES_REDIS_TLS_CA_FILE.`;
  if (extraCaCerts)
    return `Add ${ca}, to the file in NODE_EXTRA_CA_CERTS, or name another file in JAMBONES_REDIS_TLS_CA_FILE.`;
  return `Set JAMBONES_REDIS_TLS_CA_FILE to a PEM file with ${ca}.`;
}

/** @param {ConfigurationFacts} configuration */
function clientCertificateAdvice(configuration) {
  if (!configuration.variables.JAMBONES_REDIS_TLS_CERT_FILE || configuration.unpaired)
    return 'The server requires a client certificate: set JAMBONES_REDIS_TLS_CERT_FILE and JAMBONES_REDIS_TLS_KEY_FILE.';
  return withManagedAlternative(
    'The server does not accept the client certificate in JAMBONES_REDIS_TLS_CERT_FILE. ' +
      'Use one that was issued by the CA in its tls-ca-cert-file.',
    configuration
  );
}

/** @param {ConfigurationFacts} configuration */
const certificateNameAdvice = ({ variables }) =>
  variables.JAMBONES_REDIS_TLS_SERVERNAME
    ? `JAMBONES_REDIS_TLS_SERVERNAME is ${variables.JAMBONES_REDIS_TLS_SERVERNAME}. ` +
      'Change it to a name in the certificate, or unset it.'
    : 'Reissue the certificate with a subjectAltName for every host name and IP address that the apps connect to, ' +
      'or set JAMBONES_REDIS_TLS_SERVERNAME to a name in the certificate. ' +
      'The CN is used only for host names, and only if the certificate has no DNS name.';

module.exports = {
  certificateNameAdvice,
  clientCertificateAdvice,
  credentialVariables,
  portVariable,
  untrustedCaAdvice
};
