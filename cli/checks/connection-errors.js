'use strict';

// Describes why a connection to a server failed, and what to do about it.

const { fromText } = require('../shared/address');
const { DOCS, errorCodeUrl } = require('../shared/docs');
const { messageWithCode } = require('../../lib/errors');
const { UNREACHABLE_CODE, isFailoverNear, isHung } = require('../facts/server-state');
const { withManagedAlternative } = require('./managed-alternative');
const { requirePasswordAdvice } = require('./password-advice');
const { certificateNameAdvice, clientCertificateAdvice, credentialVariables } = require('./settings');

/** @typedef {import('../connection/types').Reach} Reach */
/** @typedef {import('../connection/types').ConfigurationFacts} ConfigurationFacts */

/**
 * @typedef {object} Context what else is known about a server that could not be used
 * @property {string} address
 * @property {ConfigurationFacts} configuration
 * @property {boolean} isSentinel
 * @property {boolean} speaksTls the connection was in plain text, but the server expects TLS
 * @property {boolean} isTlsFailure a TLS finding describes the cause
 * @property {string} [announcedBy] the directive that sets the address, if the Sentinels can reach the server
 * @property {boolean} [isHostReached] a Sentinel on the same host replies, so the host is correct
 * @property {boolean} [isMaster] the server is the Sentinels' master, so its restart could erase writes
 * @property {boolean} [isMasterStopped] the master has stopped or is unknown, so another finding says what may start
 */

const PROXY_ADVICE =
  'If a proxy, load balancer or service mesh sidecar listens on this address, check that it can reach Redis: ' +
  'it closes connections while its backend is down.';

const REFUSED_WITHOUT_START =
  'Nothing listens on this address. If the server is running, correct the port, its `bind` setting or the firewall.';
const LEAVE_STOPPED = 'leave it stopped until a replica is promoted, because it would load older data.';

const CONTAINER_ADVICE = 'In Docker, a name exists only while its container runs and is in the same network.';

/** @type {Record<string, string>} */
const ADVICE_BY_CODE = {
  ECONNREFUSED:
    'Nothing listens on this address: start the server, or correct the port, its `bind` setting or the firewall.',
  ETIMEDOUT: 'The connection timed out. Check for a firewall, a wrong address or a hung process.',
  ENOTFOUND: `The host name cannot be resolved. Correct the name, or the DNS settings of this machine. ${CONTAINER_ADVICE}`,
  EAI_AGAIN: `No DNS server replies. Check /etc/resolv.conf, or use an IP address. ${CONTAINER_ADVICE}`,
  EHOSTUNREACH: 'This machine has no route to the host. Check the address and the network.',
  ECONNRESET:
    'The connection was accepted and then closed. ' +
    `${PROXY_ADVICE} Otherwise, check the port and the log of Redis.`,
  ERR_REDIS_CONFIGURATION:
    'A Sentinel reports this invalid address. ' +
    'Correct replica-announce-ip on the node, or sentinel announce-ip.',
  ERR_REDIS_PROTOCOL: 'The server on this port is not Redis. Correct the port.'
};

/**
 * A lookup that times out has the same code as a connection that does, so only the client's message tells them apart.
 * @param {Reach} reach
 */
const hasLookupFailed = ({ code, message = '' }) =>
  code === 'ENOTFOUND' || code === 'EAI_AGAIN' || message.includes('the DNS lookup of ');

/**
 * @param {Reach['tlsFault']} fault
 * @param {Context} context
 */
function tlsAdvice(fault, { configuration, isTlsFailure }) {
  if (fault === 'client-certificate') return clientCertificateAdvice(configuration);
  if (fault === 'name') return certificateNameAdvice(configuration);
  return isTlsFailure
    ? 'The TLS finding names the check that failed.'
    : `Certificate requirements: ${DOCS}/troubleshooting.md#err_redis_tls`;
}

/**
 * @param {string} message of the error
 * @param {Context} context
 */
function credentialAdvice(message, { configuration, isSentinel }) {
  if (/NOPERM/.test(message))
    return `Extend the rule of that ACL user. For a complete rule, see ${DOCS}/operations.md#who-may-do-what`;

  const { username, password } = credentialVariables(configuration, isSentinel);
  const isConfigured = isSentinel ? configuration.sentinelPassword : configuration.password;
  const source = password.endsWith('_FILE') ? `the password in the file that ${password} names` : password;
  let advice = `Correct ${source}, or ${username} if the server has ACL users.`;
  if (!isConfigured)
    advice = `The server requires a password: set ${password}, and ${username} if it has ACL users.`;
  else if (/no password|without any password/.test(message))
    advice = withManagedAlternative(
      `The server may have no password set: ${requirePasswordAdvice(configuration, isSentinel, password)}`,
      configuration
    );
  else if (!/WRONGPASS|NOAUTH|invalid password/.test(message))
    advice =
      "The message above gives the server's reason. " +
      `If it concerns the credentials, check ${source} and ${username}.`;

  if (configuration.mode === 'standalone') return advice;
  const [ofNodes, ofSentinels] = [false, true].map(
    (flag) => credentialVariables(configuration, flag).password
  );
  return (
    `${advice} Check that the passwords are not swapped: ` +
    `${ofNodes} is for the data nodes, and ${ofSentinels} is for the Sentinels.`
  );
}

/** @param {Context} context */
function enableTlsAdvice({ configuration }) {
  // If TLS is on, only the connections to the Sentinels can be in plain text.
  if (configuration.tls) return 'The server expects TLS: unset JAMBONES_REDIS_SENTINEL_TLS.';
  return 'The server expects TLS: set ENABLE_JAMBONES_REDIS_TLS=1, and JAMBONES_REDIS_TLS_CA_FILE for a private CA.';
}

/** @param {Context} context */
function announceAdvice({ announcedBy, configuration }) {
  const mapping = configuration.variables.JAMBONES_REDIS_NAT_MAP
    ? 'correct its entry in JAMBONES_REDIS_NAT_MAP'
    : 'map the address with JAMBONES_REDIS_NAT_MAP or the option natMap';
  return (
    `Set ${announcedBy} to an address that the apps can reach ` +
    `(on a Docker bridge network, the host's address and published port), or ${mapping}.`
  );
}

/**
 * @param {Reach} reach of a failed connection
 * @param {Context} context
 */
function connectionAdvice(reach, context) {
  const { code = '', message = '', failedStep, tlsFault, dropped, holders } = reach;
  const { address, configuration, speaksTls, announcedBy, isHostReached, isMaster, isMasterStopped } =
    context;
  if (holders) {
    const advice = withManagedAlternative(
      'Stop the app with the most connections first, because the server accepts no new ones. ' +
        `On the server, "ss -tn src :${fromText(address).port}" lists all connections. ` +
        'Then raise maxclients and the open file limit.',
      configuration
    );
    return failedStep === 'tls'
      ? `${PROXY_ADVICE} Otherwise maxclients is the likely cause. ${advice}`
      : advice;
  }

  if (dropped && (announcedBy || isHostReached)) {
    const open = `Open TCP port ${fromText(dropped.to).port} for ${dropped.from} in the server's firewall, security group or network policy.`;
    if (isHostReached) return open;
    return `${open} The address may also belong to the servers' private network. ${announceAdvice(context)}`;
  }

  if (isHung({ reach }) && (failedStep === 'login' || (isMasterStopped && isMaster))) {
    const next = isMaster
      ? `. If you end the process, ${LEAVE_STOPPED}`
      : ', and restart it if this persists.';
    return (
      'The server is hung: the host accepts connections, but the process does not reply. ' +
      `Check its load, log and disk${isMasterStopped ? '.' : next} ` +
      'If the address belongs to a proxy or load balancer, check that it can reach Redis.'
    );
  }

  if (announcedBy && UNREACHABLE_CODE.test(code) && failedStep !== 'tls') {
    const firewall = isHostReached ? 'a firewall rejects this machine, or ' : '';
    return (
      `The Sentinels can reach the server, so ${firewall}its announced address is not reachable from here. ` +
      `${announceAdvice(context)} If the server has just stopped, run this command again.`
    );
  }

  if (speaksTls) return enableTlsAdvice(context);
  if (code === 'ERR_REDIS_AUTH') return credentialAdvice(message, context);
  if (code === 'ERR_REDIS_TLS' || failedStep === 'tls') return tlsAdvice(tlsFault, context);
  if (/\bBUSY\b/.test(message))
    return withManagedAlternative(
      'SCRIPT KILL stops the script. ' +
        'If the script has already written data, only SHUTDOWN NOSAVE ' +
        (isMaster ? `stops it. If you shut the master down, ${LEAVE_STOPPED}` : 'and a restart stop it.'),
      configuration
    );
  if (/protected mode/.test(message))
    return (
      'In protected mode, Redis accepts other hosts only with a password. ' +
      `Give the apps one, and ${requirePasswordAdvice(configuration, context.isSentinel)}`
    );
  if (code === 'ECONNREFUSED' && isMasterStopped) return REFUSED_WITHOUT_START;
  if (code === 'ETIMEDOUT' && hasLookupFailed(reach)) return ADVICE_BY_CODE.EAI_AGAIN;
  return ADVICE_BY_CODE[code === 'EPIPE' ? 'ECONNRESET' : code] ?? `See ${errorCodeUrl(code)}`;
}

/**
 * @param {import('../connection/types').ConnectionCount[]} counts
 * @returns {string} the five largest
 */
const connectionCountsText = (counts) =>
  counts
    .slice(0, 5)
    .map(({ name, count }) => `${count} from ${name}`)
    .join(', ');

/**
 * @param {string} address
 * @param {Reach} reach of a failed connection
 * @param {string[]} speaksTls the addresses of servers that expect TLS, but were contacted in plain text
 */
function connectionErrorText(address, { message = '', code, failedStep, dropped, holders }, speaksTls) {
  if (holders) {
    const cause =
      failedStep === 'tls'
        ? 'it closes new connections before the TLS handshake, ' +
          'which happens behind a proxy without a backend or when maxclients is reached'
        : 'maxclients is reached';
    const seen = holders.length > 0 ? connectionCountsText(holders) : 'none';
    return `${cause}. Connections visible from this machine: ${seen}`;
  }

  if (dropped) return `packets from ${dropped.from} are dropped, or the host is down (${code})`;
  if (speaksTls.includes(address)) return 'it expects TLS';
  // The client's message suggests TLS, which doctor has already tried.
  if (code === 'ECONNRESET' && !failedStep) return `it closes the connection without a reply (${code})`;

  const reason = message
    .replace(`${address}: `, '')
    .replace(` ${address}`, '')
    .replace(/^(?:AUTH|PING): /, '');
  return messageWithCode({ message: reason, code });
}

/**
 * @param {import('../facts/types').SentinelFacts[]} sentinels
 * @returns {string} the same sentence for each server that is down, so that the report can print it once
 */
const resetAdvice = (sentinels) =>
  isFailoverNear(sentinels)
    ? 'Do not run SENTINEL RESET now: it would also discard the list of replicas and abort the failover.'
    : "If a server was removed permanently, run SENTINEL RESET '*' on each Sentinel.";

/** @param {number} ms */
const rounded = (ms) => (ms < 10 ? Math.round(ms * 10) / 10 : Math.round(ms));

module.exports = {
  ADVICE_BY_CODE,
  PROXY_ADVICE,
  REFUSED_WITHOUT_START,
  connectionAdvice,
  connectionCountsText,
  connectionErrorText,
  hasLookupFailed,
  resetAdvice,
  rounded
};
