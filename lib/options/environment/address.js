'use strict';

const { isIPv6 } = require('node:net');
const { ConfigurationError, looksLikeKeyMaterial, refusePassword } = require('../configuration-error');
const { hasPasswordSetting } = require('../find-password');
const { quoteMasked } = require('./read');

/** @typedef {{host: string, port?: number}} Address */

/** Addresses are often pasted with a scheme and with database 0, which is the default. */
const SCHEME = /^(?:redis|valkey|sentinel|tcp):\/\/([^/]*)(?:\/0?)?$/i;

/** Without brackets, the end of an IPv6 address cannot be distinguished from a port. */
const BARE_IPV6 = /^[\da-f.]*:[\da-f.]*:[\da-f:.]*$/i;

const CREDENTIALS_ADVICE = 'Set the host, the port and the credentials in separate variables.';

/**
 * As in ioredis, text after the digits is ignored, as in `6380/tcp` and `6380:6379`. A letter, a comma or a
 * point inside the number, as in `6.379`, is an error.
 * @param {string} variable
 * @param {string} value
 * @param {{ within?: string, meaning: string }} context `within` is the list entry that contains the value
 * @returns {number}
 */
function parsePort(variable, value, { within, meaning }) {
  const port = Number(/^\+?(\d{1,5})(?![\w,]|\.(?:\d{3}|\d*[1-9]))/.exec(value)?.[1]);
  if (port >= 1 && port <= 65535) return port;
  const read = within === undefined ? `is ${quoteMasked(value)}` : `has the entry ${quoteMasked(within)}`;
  if (hasPasswordSetting(value))
    throw new ConfigurationError(
      variable,
      `${read}. Expected no password after the port. ${CREDENTIALS_ADVICE}`
    );
  // Kubernetes sets <SERVICE>_PORT in every pod, and a service may well be called jambones-redis.
  const advice = value.startsWith('tcp://')
    ? 'Kubernetes sets this value for a service of that name. Set the variable in the pod, or set enableServiceLinks: false.'
    : `Set it to the port ${meaning}.`;
  throw new ConfigurationError(variable, `${read}. Expected a port from 1 to 65535. ${advice}`);
}

/**
 * Splits `host`, `host:port` or `[IPv6]:port`, with an optional `redis://` prefix.
 * @param {string} value
 * @returns {{host: string, port?: string} | undefined} undefined for anything else
 */
function splitAddress(value) {
  const bare = SCHEME.exec(value)?.[1] ?? value;
  if (isIPv6(bare)) return { host: bare };
  const [, ipv6, name, port] =
    /^(?:\[([^\]]*)\]|([^\s:[\]/@,;|"'`\\$(){}<>]+))(?::([^\s/@]*))?$/.exec(bare) ?? [];
  if (ipv6 !== undefined && !isIPv6(ipv6)) return undefined;
  const host = ipv6 ?? name;
  // A number would be resolved as an IP address: 6379 means 0.0.24.235.
  return host === undefined || /^\d+$/.test(host) ? undefined : { host, port };
}

/**
 * @param {string} variable
 * @param {string} value
 * @returns {Address}
 */
function parseAddress(variable, value) {
  const address = looksLikeKeyMaterial(value) ? undefined : splitAddress(value);
  if (address === undefined) {
    throw new ConfigurationError(
      variable,
      `is ${quoteMasked(value)}. Expected a host name or an IP address. ${adviceFor(value)}`
    );
  }
  const { host, port } = address;
  refusePassword(variable, host, 'a host name or an IP address');
  if (port === undefined) return { host };
  return { host, port: parsePort(variable, port, { within: value, meaning: 'that Redis listens on' }) };
}

/** @param {string} value */
function adviceFor(value) {
  if (/^\d+$/.test(value)) return 'A port belongs in JAMBONES_REDIS_PORT.';
  if (/^(?:redis|valkey)s:/i.test(value))
    return 'For TLS, set ENABLE_JAMBONES_REDIS_TLS=1, and give only the host.';
  if (/^(?:unix:|\/)/i.test(value)) return 'The path of a Unix socket can be given only in code: { path }.';
  if (BARE_IPV6.test(value)) return 'Put the IPv6 address in brackets: [::1]:6379.';
  if (/[/@]/.test(value) || hasPasswordSetting(value)) return CREDENTIALS_ADVICE;
  if (/["'`]/.test(value)) return 'Remove the quotation marks.';
  if (/[${}()<>]/.test(value)) return 'This is an unexpanded placeholder. Replace it with the host name.';
  return 'Give one host; several Sentinels belong in JAMBONES_REDIS_SENTINELS.';
}

module.exports = { BARE_IPV6, parseAddress, parsePort, splitAddress };
