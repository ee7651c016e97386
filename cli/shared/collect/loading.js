'use strict';

const net = require('node:net');
const tls = require('node:tls');
const { fromText, translated } = require('../address');
const { parseInfo } = require('../replies');
const { TIMEOUT_MS } = require('../dial');

/** @param {string[]} words */
const encoded = (words) =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;

/**
 * A client does not become ready on a node that loads its data, so a bare socket asks how far it is.
 * @param {string} address
 * @param {any} options of the app
 * @returns {Promise<Record<string, string>>} the fields of INFO, if it answers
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
    // That it loads is known without an answer.
  }
  return parseInfo(text);
}

module.exports = { infoWhileLoading };
