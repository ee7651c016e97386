'use strict';

const { fromText } = require('../address');
const { DOCS, errorCodeUrl } = require('../docs');
const { messageWithCode } = require('../../../lib/errors');

/** @typedef {import('../types').Reach} Reach */

/** The variables for the credentials of nodes and of Sentinels. */
const CREDENTIALS = {
  standalone: { username: 'JAMBONES_REDIS_USERNAME', password: 'JAMBONES_REDIS_PASSWORD' },
  sentinel: { username: 'JAMBONES_REDIS_SENTINEL_USERNAME', password: 'JAMBONES_REDIS_SENTINEL_PASSWORD' },
  server: {
    username: 'JAMBONES_REDIS_SENTINEL_SERVER_USERNAME',
    password: 'JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD'
  }
};

/** Advice by error code. */
const ADVICE = /** @type {Record<string, string>} */ ({
  ECONNREFUSED: 'Nothing listens there: start the server, or correct the port, its `bind` or the firewall.',
  ETIMEDOUT: 'No answer at all: look for a firewall, a wrong address, or a process that hangs.',
  ENOTFOUND: 'The name cannot be resolved here: correct it, or the DNS of this machine.',
  EAI_AGAIN: 'No name server answers here: see /etc/resolv.conf, or give an IP address.',
  EHOSTUNREACH: 'There is no route to it from here.',
  ERR_REDIS_CONFIGURATION:
    'A Sentinel announces this, but it is no address: correct replica-announce-ip on the node, or sentinel announce-ip.',
  ERR_REDIS_PROTOCOL: 'What answers is no Redis: correct the port.'
});

/** Advice for TLS errors that OpenSSL does not find, or that the server reports after the handshake. */
const TLS_ADVICE = /** @type {Array<[RegExp, string]>} */ ([
  [
    /certificate ?required/i,
    'It requires a client certificate: set JAMBONES_REDIS_TLS_CERT_FILE and _KEY_FILE.'
  ],
  [/CaUsedAsEndEntity/, 'Its certificate is an authority (CA:TRUE): issue one for the server, signed by it.'],
  [/UnsupportedCertVersion/, 'Its certificate is of X.509 version 1: issue one of version 3.'],
  [
    /not valid for name/,
    'Issue it with that name or IP address as subjectAltName, or set JAMBONES_REDIS_TLS_SERVERNAME to a name that it has. A CN only counts for a host name, and only if the certificate has no DNS name.'
  ]
]);

/**
 * @param {string} message of the error
 * @param {boolean} isTlsFailure a finding about TLS says more
 */
function tlsAdvice(message, isTlsFailure) {
  const [, advice] = TLS_ADVICE.find(([pattern]) => pattern.test(message)) ?? [];
  if (advice) return advice;
  return isTlsFailure
    ? 'Under TLS stands which check failed.'
    : `Which certificates are of use: ${DOCS}/operations.md`;
}

/**
 * @param {string} message of the error
 * @param {{username: string, password: string}} variables
 * @param {boolean} given a password is configured
 */
function credentialAdvice(message, { username, password }, given) {
  if (/NOPERM/.test(message))
    return `Extend the rule of that ACL user. A complete one: ${DOCS}/operations.md`;
  if (!given) return `It wants a password: set ${password}, and ${username} if it has ACL users.`;
  if (/does not accept the login/.test(message)) {
    return `It has no password, perhaps: unset ${password}, or give it one (requirepass).`;
  }
  return `Correct ${password}, or ${username} if it has ACL users.`;
}

/** The names are easily confused. */
const WHOSE =
  'Were two passwords exchanged? JAMBONES_REDIS_SENTINEL_PASSWORD is for the data nodes, JAMBONES_REDIS_SENTINEL_SERVER_PASSWORD for the Sentinels.';

/** Errors without an answer from the address, which may be wrong. */
const UNREACHABLE_CODE = /^(?:ECONNREFUSED|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|ENOTFOUND|EAI_AGAIN)$/;

/** @param {import('../types').SentinelFacts[]} sentinels @returns {boolean} none answers, not even with a refusal */
const areAllUnreachable = (sentinels) =>
  sentinels.length > 0 && sentinels.every(({ reach }) => UNREACHABLE_CODE.test(reach.code ?? ''));

/** @param {import('../types').ConnectionCount[]} holders */
const connectionCountsText = (holders) =>
  holders
    .slice(0, 5)
    .map(({ name, count }) => `${count} of ${name}`)
    .join(', ');

/** @param {string} directive with which a server announces its address */
const announcing = (directive) =>
  `Announce one that apps can reach (${directive}; behind Docker's bridge network the host's, and its port), or translate it (JAMBONES_REDIS_NAT_MAP, or option natMap).`;

const END_SCRIPT =
  'SCRIPT KILL ends the script. If it has written already, only SHUTDOWN NOSAVE and a new start do.';

const FAILOVER_NEAR = 'A failover is under way, or near. Run this again in half a minute.';

/**
 * @param {string} whom
 * @param {boolean} isFailoverNear
 * @returns {string} when SENTINEL RESET is of use
 */
const resetAdvice = (whom, isFailoverNear) =>
  isFailoverNear
    ? 'No SENTINEL RESET now: it forgets the replicas, too, and the failover with them.'
    : `If ${whom} is gone for good, SENTINEL RESET on each Sentinel forgets it.`;

/**
 * @param {Reach} reach that failed
 * @param {object} about
 * @param {'standalone' | 'sentinel' | 'server'} about.credentials which variables count
 * @param {boolean} about.given a password is configured
 * @param {boolean} about.speaksTls
 * @param {boolean} about.isTlsFailure a finding about TLS says more
 * @param {string} [about.announcedBy] the directive with the address, if Sentinels reach the server all the same
 * @param {string} about.address
 * @param {boolean} [about.isHostReached] a Sentinel on the same host answers, so the address is right
 */
function connectionAdvice({ code = '', message = '', dropped, holders }, about) {
  const { address, credentials, given, speaksTls, isTlsFailure, announcedBy, isHostReached } = about;
  if (holders) {
    return `Stop one app first, the one with the most connections: until then no command gets in. On the server, "ss -tn src :${fromText(address).port}" lists all of them. Then raise maxclients, and the limit of open files with it.`;
  }
  if (dropped && (announcedBy || isHostReached)) {
    const open = `Open TCP port ${fromText(dropped.to).port} for ${dropped.from}: in the server's firewall, its security group or network policy.`;
    if (isHostReached || !announcedBy) return open;
    return `${open} Or is the address one of the servers' private network? ${announcing(announcedBy)}`;
  }
  if (/does the server hang/.test(message)) {
    return 'Its machine accepts connections, but the process does not answer: see its load, its log and its disk. If it stays so, restart it.';
  }
  if (announcedBy && UNREACHABLE_CODE.test(code) && !/TLS handshake/.test(message)) {
    const wall = isHostReached ? 'a firewall rejects this machine, or ' : '';
    return `It runs, and the Sentinels reach it: ${wall}the address that it announces leads nowhere from here. ${announcing(announcedBy)} If it has stopped at this very moment, run this again.`;
  }
  if (speaksTls) {
    const exception = credentials === 'server' ? ', and unset JAMBONES_REDIS_SENTINEL_TLS' : '';
    return `It speaks TLS: set ENABLE_JAMBONES_REDIS_TLS=1 and JAMBONES_REDIS_TLS_CA_FILE${exception}.`;
  }
  if (code === 'ERR_REDIS_AUTH') {
    const advice = credentialAdvice(message, CREDENTIALS[credentials], given);
    return credentials === 'standalone' || /NOPERM/.test(message) ? advice : `${advice} ${WHOSE}`;
  }
  if (code === 'ERR_REDIS_TLS' || /TLS handshake/.test(message)) return tlsAdvice(message, isTlsFailure);
  if (/\bBUSY\b/.test(message)) return END_SCRIPT;
  if (/protected mode/.test(message)) {
    return 'It lets other machines in only with a password: set requirepass on it, and the same for the apps.';
  }
  return ADVICE[code] ?? `What the code means: ${errorCodeUrl(code)}`;
}

/**
 * @param {string} address
 * @param {Reach} reach that failed
 * @param {string[]} speaksTls addresses of servers that were dialled without TLS
 */
function connectionErrorText(address, { message = '', code, dropped, holders }, speaksTls) {
  if (holders) {
    const cause = /TLS/.test(message)
      ? 'it closes new connections at once, as a server with TLS does when maxclients is reached'
      : 'maxclients is reached';
    const seen = holders.length > 0 ? connectionCountsText(holders) : 'none';
    return `${cause}. Connections that this machine sees: ${seen}`;
  }
  if (dropped) return `packets from ${dropped.from} get no answer, and no refusal (${code})`;
  if (speaksTls.includes(address)) return 'it expects TLS';
  const reason = message
    .replace(`${address}: `, '')
    .replace(` ${address}`, '')
    .replace(/^(?:AUTH|PING): /, '');
  return messageWithCode({ message: reason, code });
}

/** @param {number} ms */
const rounded = (ms) => (ms < 10 ? Math.round(ms * 10) / 10 : Math.round(ms));

module.exports = {
  FAILOVER_NEAR,
  UNREACHABLE_CODE,
  areAllUnreachable,
  resetAdvice,
  connectionCountsText,
  connectionAdvice,
  connectionErrorText,
  rounded
};
