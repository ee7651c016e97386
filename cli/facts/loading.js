'use strict';

const net = require('node:net');
const tls = require('node:tls');
const { fromText, translated } = require('../shared/address');
const { parseInfo } = require('../connection/replies');
const { TIMEOUT_MS } = require('../connection/dial');

/** @import { AppOptions } from '../connection/types' */

/** @param {string[]} words */
const encoded = (words) =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;

/**
 * Reads INFO over a raw socket, because a client does not become ready while the node loads its dataset.
 * @param {string} address
 * @param {AppOptions} options of the app
 * @returns {Promise<Record<string, string>>} the fields of INFO, or none after an error
 */
async function infoWhileLoading(address, { username, password, tls: secure, natMap }) {
  const place = { ...translated(fromText(address), natMap), signal: AbortSignal.timeout(TIMEOUT_MS) };
  let text = '';
  try {
    const secret = typeof password === 'function' ? await password() : password;
    const login = secret ? [['AUTH', ...(username ? [username] : []), secret]] : [];
    const ask = () => socket.write([...login, ['INFO'], ['QUIT']].map(encoded).join(''));
    /** @type {net.Socket} */
    const socket = secure ? tls.connect({ ...secure, ...place }, ask) : net.connect(place, ask);
    for await (const chunk of socket) text += chunk;
  } catch {
    // Only the progress is missing from the report in this case.
  }
  return parseInfo(text);
}

module.exports = { infoWhileLoading };
