'use strict';

const { once } = require('node:events');
const net = require('node:net');
const tls = require('node:tls');
const { Redis: Reader } = require('ioredis');

/** With fewer commands in flight, a second write costs more than it gains. */
const MIN_IN_FLIGHT_TO_SPLIT = 48;

/** @param {unknown} value a reply or a request @returns {string} */
function encode(value) {
  if (Array.isArray(value)) return `*${value.length}\r\n${value.map(encode).join('')}`;
  return `$${Buffer.byteLength(String(value))}\r\n${value}\r\n`;
}

/**
 * The raw-socket baseline for commands: one promise per command. The replies are known in advance, so it only counts
 * the bytes that arrive. Like this package, it writes a large batch in two halves; with a single write, client and
 * server would take turns instead of working at the same time.
 * @param {import('../types').Target} target
 * @returns {Promise<import('../types').Client>}
 */
async function connect({ host, port, ca }) {
  const reader = new Reader({ host, port, ...(ca && { tls: { ca } }) });
  const socket = ca ? tls.connect({ host, port, ca }) : net.connect(port, host);
  await once(socket.setNoDelay(), ca ? 'secureConnect' : 'connect');
  /** @type {{end: number, reply: unknown, resolve: (reply: unknown) => void}[]} */
  const waiting = [];
  let [promised, received, requests] = [0, 0, ''];
  let leftInHalf = Infinity;
  socket.on('data', ({ length }) => {
    leftInHalf = waiting.length < MIN_IN_FLIGHT_TO_SPLIT ? Infinity : waiting.length / 2;
    received += length;
    while (waiting.length > 0 && waiting[0].end <= received) {
      const { resolve, reply } = /** @type {typeof waiting[0]} */ (waiting.shift());
      resolve(reply);
    }
  });
  const flush = () => {
    if (requests !== '') socket.write(requests);
    requests = '';
    leftInHalf = Infinity;
  };
  const send = (/** @type {string} */ request, /** @type {number} */ bytes, /** @type {unknown} */ reply) =>
    new Promise((resolve) => {
      if (requests === '') process.nextTick(flush);
      requests += request;
      promised += bytes;
      waiting.push({ end: promised, reply, resolve });
      if (--leftInHalf <= 0) flush();
    });
  /** @type {Map<string, () => Promise<unknown>>} */
  const reads = new Map();
  const learn = async (/** @type {string} */ command, /** @type {string} */ key) => {
    const reply = await reader.call(command, key);
    const [request, bytes] = [encode([command, key]), Buffer.byteLength(encode(reply))];
    reads.set(key, () => send(request, bytes, reply));
    return reply;
  };
  const read = (/** @type {string} */ command, /** @type {string} */ key) => {
    const known = reads.get(key);
    return known === undefined ? learn(command, key) : known();
  };
  return {
    get: (key) => read('GET', key),
    set(key, value) {
      reads.delete(key);
      return send(encode(['SET', key, value]), '+OK\r\n'.length, 'OK');
    },
    hgetall: (key) => read('HGETALL', key),
    hashOf(reply) {
      const flat = /** @type {string[]} */ (reply);
      return Object.fromEntries(flat.flatMap((field, i) => (i % 2 === 0 ? [[field, flat[i + 1]]] : [])));
    }
  };
}

module.exports = { connect };
