'use strict';

const { once } = require('node:events');
const net = require('node:net');
const tls = require('node:tls');
const { ascii } = require('../data');

const OK_BYTES = '+OK\r\n'.length;
const KEY = 'bench:calls:socket';

/** @param {string[]} words ASCII */
const encode = (...words) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

/**
 * The raw-socket baseline: one write per helper call, and a reply of the same size that is not parsed. Only the cost
 * of the kernel, libuv and a promise remains.
 * @param {import('../types').Target} target
 */
async function openSocket({ host, port, ca }) {
  const socket = ca ? tls.connect({ host, port, ca }) : net.connect(port, host);
  await once(socket.setNoDelay(), ca ? 'secureConnect' : 'connect');
  /** @type {{left: number, resolve: () => void}[]} */
  const waiting = [];
  socket.on('data', ({ length }) => {
    for (let rest = length; rest > 0;) {
      const taken = Math.min(rest, waiting[0].left);
      rest -= taken;
      waiting[0].left -= taken;
      if (waiting[0].left === 0) waiting.shift()?.resolve();
    }
  });
  const send = (/** @type {string} */ request, /** @type {number} */ left) =>
    /** @type {Promise<void>} */ (
      new Promise((resolve) => {
        waiting.push({ left, resolve });
        socket.write(request, 'latin1');
      })
    );
  const set = (/** @type {string} */ key, /** @type {string} */ value) => {
    const request = encode('SET', key, value);
    return () => send(request, OK_BYTES);
  };
  const get = async (/** @type {string} */ key, /** @type {number} */ length) => {
    await set(key, ascii(length, 1))();
    const request = encode('GET', key);
    return () => send(request, `$${length}\r\n`.length + length + 2);
  };
  return { set, get };
}

/**
 * Helpers that use the raw socket instead of a client.
 * @param {import('../types').Target} target
 * @param {number} kilobytes of the prompt
 */
async function openSocketHelpers(target, kilobytes) {
  const { set, get } = await openSocket(target);
  const count = set(`${KEY}:count`, '1');
  return {
    updateCallStatus: set(`${KEY}:status`, ascii(700, 2)),
    incrKey: count,
    decrKey: count,
    retrieveSet: await get(`${KEY}:set`, 250),
    retrieveCall: await get(`${KEY}:call`, 900),
    retrieveKey: await get(`${KEY}:audio`, kilobytes * 1000)
  };
}

module.exports = { openSocketHelpers };
