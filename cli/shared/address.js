'use strict';

const { isIP } = require('node:net');
const { fromText, toText } = require('../../lib/address');

/** @typedef {import('./types').Address} Address */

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
