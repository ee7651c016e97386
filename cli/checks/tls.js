'use strict';

// Findings about certificates and handshakes. `tls-expires-soon` is a warning for a server's certificate, and advisory
// for any other. `clock` is a failure if a certificate's dates suggest a wrong clock.

const { DOCS } = require('../shared/docs');
const { counted } = require('../terminal/text');
const { aboutEach, advisory, appFailure, ok, warning } = require('./finding');
const { PROXY_ADVICE } = require('./connection-errors');
const { withManagedAlternative } = require('./managed-alternative');
const { UNREACHABLE_CODE } = require('../facts/server-state');
const { certificateNameAdvice, clientCertificateAdvice, untrustedCaAdvice } = require('./settings');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('./types').Finding} Finding */
/** @typedef {import('../facts/types').TlsFacts} TlsFacts */
/** @typedef {import('../connection/types').ConfigurationFacts} ConfigurationFacts */

const DAY_SECONDS = 86_400;

/** An expired certificate blocks every new connection, so a much older expiry date suggests a wrong clock. */
const MAX_PLAUSIBLE_EXPIRED_DAYS = 30;

/** The codes of Node.js for a chain that does not end at a trusted CA. */
const UNKNOWN_ISSUER = /ISSUER_CERT|SELF_SIGNED|LEAF_SIGNATURE|UNTRUSTED|SIGNATURE_FAILURE/;

const RENEWAL_ADVICE =
  'Renew the certificate. ' +
  'In a folder that setup wrote, run redis-native setup --renew && ./servers.sh install. ' +
  'Otherwise replace the file: a data node loads it on CONFIG SET tls-cert-file, and a Sentinel when it restarts.';

/** @param {number} daysLeft rounded down, and not negative */
const expiresIn = (daysLeft) => `expires in ${daysLeft === 0 ? 'less than a day' : counted(daysLeft, 'day')}`;

/**
 * @param {TlsFacts} facts
 * @param {import('../connection/types').Reach['tlsFault']} fault according to the client
 * @param {boolean} isSentinel
 * @param {ConfigurationFacts} configuration
 * @returns {Finding[]}
 */
function withoutHandshake({ address, failure = '' }, fault, isSentinel, configuration) {
  // Other findings report servers that cannot be reached.
  if (UNREACHABLE_CODE.test(failure)) return [];

  const disableTls = isSentinel ? 'set JAMBONES_REDIS_SENTINEL_TLS=0' : 'unset ENABLE_JAMBONES_REDIS_TLS';
  const portAdvice = `connect to its tls-port or ${disableTls}.`;
  if (fault === 'plain-text')
    return [appFailure('tls-no-handshake', `${address} uses plain text, not TLS`, `Either ${portAdvice}`)];
  const advice = /CERT/.test(failure)
    ? clientCertificateAdvice(configuration)
    : `If the server uses plain text on this port, ${portAdvice} ${PROXY_ADVICE}`;
  return [appFailure('tls-no-handshake', `${address}: the TLS handshake failed (${failure})`, advice)];
}

/**
 * @param {TlsFacts} facts
 * @returns {string} the names that the certificate is valid for; as in Node.js, the CN counts only without a DNS name
 */
function namesIn({ names, subject }) {
  if (names?.includes('DNS:')) return names;
  return [`CN ${subject}`, names].filter(Boolean).join(', ');
}

/**
 * Explains why the client rejected a certificate, if Node.js rejects it too.
 * @param {TlsFacts} facts
 * @param {ConfigurationFacts} configuration
 * @returns {Finding | undefined}
 */
function explainRejection(facts, configuration) {
  const { address, daysLeft = 0, validTo, code, issuer, nameProblem, authorized } = facts;
  const { checkedAt, validFrom, validAtInstallation } = facts;

  // The dates may suggest that this machine's clock is wrong. It is not compared with the server's, because that
  // would mean sending the password to an untrusted server.
  if (code === 'CERT_NOT_YET_VALID' || (daysLeft < -MAX_PLAUSIBLE_EXPIRED_DAYS && validAtInstallation)) {
    const failure = appFailure(
      'clock',
      `this machine's clock seems wrong: its date is ${checkedAt}, ` +
        `and the certificate of ${address} is valid from ${validFrom} to ${validTo}`,
      'Set the clock and enable NTP (timedatectl set-ntp true). ' +
        'If the date is correct, the server needs a new certificate.'
    );
    return { ...failure, topic: 'tls' };
  }

  if (daysLeft < 0) {
    const text = `${address}: the certificate expired on ${validTo}; this machine's date is ${checkedAt}`;
    return appFailure('tls-expired', text, withManagedAlternative(RENEWAL_ADVICE, configuration));
  }

  if (nameProblem) {
    return appFailure(
      'tls-name',
      `${address}: the certificate is for another host: ${namesIn(facts)}`,
      certificateNameAdvice(configuration)
    );
  }

  // For any other defect, the client's own error names the property and the remedy.
  if (authorized || !UNKNOWN_ISSUER.test(code ?? '')) return undefined;
  return appFailure(
    'tls-chain',
    `${address}: the certificate, issued by "${issuer}", is not trusted (${code})`,
    untrustedCaAdvice(configuration)
  );
}

/**
 * The client's result decides. The certificate details come from Node.js, whose checks can differ.
 * @param {TlsFacts} facts
 * @param {import('../connection/types').Reach | undefined} reach of the client
 * @param {boolean} isSentinel
 * @param {ConfigurationFacts} configuration
 * @returns {Finding[]}
 */
function checkCertificate(facts, reach, isSentinel, configuration) {
  // A refused password is no TLS failure: the client sends it only after it has accepted the certificate.
  if (!reach?.ok && reach?.code !== 'ERR_REDIS_AUTH') {
    // The handshake failed for a reason that is unrelated to TLS.
    if (reach?.dropped || reach?.holders) return [];
    if (!facts.ok) return withoutHandshake(facts, reach?.tlsFault, isSentinel, configuration);
    const problem = reach?.code === 'ERR_REDIS_TLS' ? explainRejection(facts, configuration) : undefined;
    return problem ? [problem] : [];
  }

  const { address, protocol, subject, chain = [], names, validTo, daysLeft = 0 } = facts;
  if (!facts.ok) return [ok('tls', `${address}: the client trusts the certificate`)];
  if (facts.needsRenewal) {
    return [
      warning(
        'tls-expires-soon',
        `${address}: the certificate ${daysLeft < 0 ? 'expired' : expiresIn(daysLeft)}, on ${validTo}`,
        RENEWAL_ADVICE
      )
    ];
  }

  return [
    ok(
      'tls',
      `${address}: ${protocol}, "${subject}" issued by "${chain.join('" by "')}" for ${names}, valid until ${validTo}`
    )
  ];
}

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
const checkTls = ({ tls, nodes, sentinels, configuration }) =>
  aboutEach(tls, (facts) => {
    const hasAddress = (/** @type {{address: string}} */ { address }) => address === facts.address;
    const sentinel = sentinels.find(hasAddress);
    return checkCertificate(
      facts,
      (sentinel ?? nodes.find(hasAddress))?.reach,
      sentinel !== undefined,
      configuration
    );
  });

const CA_OF_SETUP = `For a folder that setup wrote, see ${DOCS}/maintenance.md#renew-certificates`;

/** The certificates in use besides the servers' own, by their name in `stats().certificateExpiry`. */
const OTHER_CERTIFICATES = /** @type {const} */ ([
  ['ca', 'a CA certificate', 'Replace it before new connections fail.'],
  [
    'client',
    'the client certificate',
    'Renew the certificate in JAMBONES_REDIS_TLS_CERT_FILE before new connections fail.'
  ]
]);

/**
 * @param {Facts} facts
 * @returns {Finding[]}
 */
const checkOtherCertificates = ({ client, configuration }) =>
  OTHER_CERTIFICATES.flatMap(([kind, name, advice]) => {
    const secondsLeft = client?.certificatesToRenew?.[kind];
    if (secondsLeft === undefined) return [];
    const daysLeft = Math.floor(secondsLeft / DAY_SECONDS);
    const text = `${name} ${daysLeft < 0 ? 'has expired' : expiresIn(daysLeft)}`;
    const mayBeFromSetup = kind === 'ca' && configuration.mode === 'sentinel';
    return [advisory('tls-expires-soon', text, mayBeFromSetup ? `${advice} ${CA_OF_SETUP}` : advice)];
  });

/**
 * @param {Facts} facts
 * @param {string} address
 * @returns {boolean} whether `checkTls` reports a failure for that address
 */
const hasTlsFailure = (facts, address) =>
  checkTls({ ...facts, tls: facts.tls.filter((one) => one.address === address) }).some(
    ({ level }) => level === 'failure'
  );

module.exports = { hasTlsFailure, checkOtherCertificates, checkTls };
