'use strict';

const { findingsAbout } = require('../finding');
const { UNREACHABLE_CODE } = require('./connection-errors');

const { ok, warning, appFailure } = findingsAbout('tls');

/** @typedef {import('../types').Facts} Facts */
/** @typedef {import('../types').Finding} Finding */
/** @typedef {import('../types').TlsFacts} TlsFacts */

/** Certificates are usually renewed earlier than this. */
const EXPIRY_WARNING_DAYS = 21;

/** An expired certificate keeps every new connection out: nobody overlooks that for so many days. */
const MAX_PLAUSIBLE_EXPIRED_DAYS = 30;

const CHAIN_ADVICE =
  'Set JAMBONES_REDIS_TLS_CA_FILE to the PEM file of the authority that signed it, with intermediate ones if there are any.';

const RENEWAL_ADVICE =
  'Renew it. A data node reads the new file after CONFIG SET tls-cert-file with its path, a Sentinel when it starts.';

/**
 * @param {TlsFacts} facts
 * @param {string} clientError by the client
 * @param {boolean} isSentinel
 * @returns {Finding[]}
 */
function withoutHandshake({ address, failure = '' }, clientError, isSentinel) {
  // Other findings report servers that cannot be reached.
  if (UNREACHABLE_CODE.test(failure)) return [];
  const isPlain = /plain text/.test(clientError);
  return [
    appFailure(
      'tls-no-handshake',
      isPlain ? `${address} speaks plain text, not TLS` : `${address}: no TLS handshake (${failure})`,
      /CERT/.test(failure)
        ? 'It requires a client certificate: set JAMBONES_REDIS_TLS_CERT_FILE and _KEY_FILE.'
        : `${isPlain ? 'Correct' : 'If it speaks plain text on that port, correct'} the port (tls-port), or ${isSentinel ? 'set JAMBONES_REDIS_SENTINEL_TLS=0' : 'unset ENABLE_JAMBONES_REDIS_TLS'}.`
    )
  ];
}

/** @param {TlsFacts} facts @returns {string} the names that count, as in Node.js: a CN does where there is no DNS name */
function namesIn({ names, subject }) {
  if (names?.includes('DNS:')) return names;
  return [`CN ${subject}`, names].filter(Boolean).join(', ');
}

/**
 * The reason why the client has refused a certificate, if OpenSSL finds it, too.
 * @param {TlsFacts} facts
 * @returns {Finding | undefined}
 */
function refusal(facts) {
  const { address, daysLeft = 0, validTo, code, issuer, nameProblem, authorized } = facts;
  const { checkedAt, validFrom, validAtInstallation } = facts;
  // The server's clock cannot be asked: that would send the password to a server that is not trusted.
  if (code === 'CERT_NOT_YET_VALID' || (daysLeft < -MAX_PLAUSIBLE_EXPIRED_DAYS && validAtInstallation)) {
    return appFailure(
      'clock',
      `this machine's clock seems wrong: it says ${checkedAt}, and the certificate of ${address} is valid from ${validFrom} to ${validTo}`,
      'Set the clock, and run NTP (timedatectl set-ntp true). Only if that date is right does the server need a new certificate.'
    );
  }
  if (daysLeft < 0) {
    const text = `${address}: the certificate expired on ${validTo}; this machine's clock says ${checkedAt}`;
    return appFailure('tls-expired', text, RENEWAL_ADVICE);
  }
  if (nameProblem) {
    return appFailure(
      'tls-name',
      `${address}: the certificate is for another host: ${namesIn(facts)}`,
      'Issue it with every name and IP address that Sentinels announce and apps dial, as subjectAltName, or set JAMBONES_REDIS_TLS_SERVERNAME to a name that it has. A CN never counts for an IP address.'
    );
  }
  if (authorized) return undefined;
  return appFailure(
    'tls-chain',
    `${address}: the certificate, issued by "${issuer}", is not trusted (${code})`,
    CHAIN_ADVICE
  );
}

/**
 * The client's result counts. OpenSSL, which shows the certificate, is stricter in some points and less
 * strict in others.
 * @param {TlsFacts} facts
 * @param {import('../types').Reach | undefined} reach of the client
 * @param {boolean} isSentinel
 * @returns {Finding[]}
 */
function checkCertificate(facts, reach, isSentinel) {
  // If the password was refused, the certificate was accepted before.
  if (!reach?.ok && reach?.code !== 'ERR_REDIS_AUTH') {
    // It has come to no handshake for a reason that has nothing to do with TLS.
    if (reach?.dropped || reach?.holders) return [];
    if (!facts.ok) return withoutHandshake(facts, reach?.message ?? '', isSentinel);
    const problem = reach?.code === 'ERR_REDIS_TLS' ? refusal(facts) : undefined;
    return problem ? [problem] : [];
  }
  const { address, protocol, subject, chain = [], names, validTo, daysLeft = 0 } = facts;
  if (!facts.ok) return [ok('tls', `${address}: the client trusts it`)];
  if (daysLeft < EXPIRY_WARNING_DAYS) {
    return [
      warning(
        'tls-expires-soon',
        `${address}: the certificate ${daysLeft < 0 ? 'expired' : `expires in ${daysLeft} days`}, on ${validTo}`,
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

/** @param {Facts} facts @returns {Finding[]} */
const checkTls = ({ tls, nodes, sentinels }) =>
  tls.flatMap((facts) => {
    const hasAddress = (/** @type {{address: string}} */ { address }) => address === facts.address;
    const sentinel = sentinels.find(hasAddress);
    return checkCertificate(facts, (sentinel ?? nodes.find(hasAddress))?.reach, sentinel !== undefined);
  });

/** @param {Facts} facts @param {string} address @returns {boolean} whether `checkTls` finds fault with it */
const hasTlsFailure = (facts, address) =>
  checkTls({ ...facts, tls: facts.tls.filter((one) => one.address === address) }).some(
    ({ level }) => level === 'failure'
  );

module.exports = { hasTlsFailure, checkTls };
