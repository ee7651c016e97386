'use strict';

// A proxy that makes a replica close the connection at a write, as ElastiCache does with `close-on-replica-write`.
// Amazon's documents do not say whether the refusal is sent first, so the proxy can do both.

const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const tls = require('node:tls');
const { RespParser } = require('./resp-parser');

/** @typedef {'after the refusal' | 'without a reply'} Closing */

/** Before Redis 7, the refusal of a script has this word in its middle. @param {unknown} reply */
const isRefusal = (reply) => reply instanceof Error && reply.message.includes('READONLY');

/**
 * @param {net.Socket} client
 * @param {net.Socket} upstream
 * @param {Closing} closing
 */
function forward(client, upstream, closing) {
  const replies = new RespParser();
  for (const socket of [client, upstream]) socket.setNoDelay().on('error', () => {});
  client.on('close', () => upstream.destroy()).pipe(upstream);
  upstream.on('close', () => client.destroySoon());

  upstream.on('data', (chunk) => {
    const received = replies.push(chunk);
    const refusal = received.findIndex(({ value }) => isRefusal(value));
    const end = refusal < 0 ? received.length : refusal + Number(closing === 'after the refusal');
    client.write(Buffer.concat(received.slice(0, end).map(({ bytes }) => bytes)));
    if (refusal >= 0) upstream.destroy();
  });
}

/**
 * @param {{host: string, port: number, tls?: import('./server-config').TlsFiles}} target With TLS, the proxy uses the
 *   same certificate. It does not verify that of the target, which is a child of this process
 * @param {Closing} closing
 * @param {number} [port] on the target's host. The default is a free one
 * @returns {Promise<{host: string, port: number, stop: () => void}>} `stop` leaves the open connections to their peers
 */
async function startClosingProxy(target, closing, port = 0) {
  const { host, tls: files } = target;
  const identity = files && { cert: fs.readFileSync(files.cert), key: fs.readFileSync(files.key) };
  const upstream = { host, port: target.port, ...identity, rejectUnauthorized: false };
  /** @param {net.Socket} client */
  const accept = (client) => forward(client, files ? tls.connect(upstream) : net.connect(upstream), closing);
  const listener = identity ? tls.createServer(identity, accept) : net.createServer(accept);

  await once(listener.listen(port, host), 'listening');
  const address = /** @type {net.AddressInfo} */ (listener.address());
  return { host, port: address.port, stop: () => void listener.close() };
}

exports.startClosingProxy = startClosingProxy;
