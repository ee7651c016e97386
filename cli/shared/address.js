'use strict';

const { isIP, isIPv6 } = require('node:net');

/** @typedef {import('./types').Address} Address */

/** @param {{host: string, port: number | string}} address */
const toText = ({ host, port }) => (isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`);

/**
 * @param {string} text `host:port`, IPv6 in brackets
 * @returns {Address}
 */
function fromText(text) {
  const at = text.lastIndexOf(':');
  return { host: text.slice(0, at).replace(/^\[|\]$/g, ''), port: Number(text.slice(at + 1)) };
}

/**
 * @param {Address} address as a Sentinel reports it
 * @param {Record<string, Address>} [natMap] whose keys have no brackets
 * @returns {Address} the address to connect to from this machine
 */
const translated = ({ host, port }, natMap) => natMap?.[`${host}:${port}`] ?? { host, port };

/** @param {string} host */
const isLoopback = (host) =>
  host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));

module.exports = { fromText, isLoopback, toText, translated };
