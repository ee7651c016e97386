'use strict';

// Converts between an address and its text, `host:port`, which has an IPv6 address in brackets.

const { isIPv6 } = require('node:net');

/**
 * @param {{host: string, port: number | string}} address
 * @returns {string}
 */
const toText = ({ host, port }) => (isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`);

/**
 * @param {string} text the brackets are optional
 * @returns {{host: string, port: number}}
 */
function fromText(text) {
  const at = text.lastIndexOf(':');
  return { host: text.slice(0, at).replace(/^\[|\]$/g, ''), port: Number(text.slice(at + 1)) };
}

module.exports = { fromText, toText };
