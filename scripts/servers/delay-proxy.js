'use strict';

const { once } = require('node:events');
const net = require('node:net');

/**
 * Starts a TCP proxy that delays everything the server sends. It parses nothing, so it is fast enough for benchmarks.
 * When either side closes, delayed bytes are dropped, like the unsent output of a server that crashed.
 * @param {{host: string, port: number}} target
 * @param {number} ms
 * @param {{delaysClose?: boolean}} [options] `delaysClose` delivers those bytes first, as after an orderly close
 */
async function startDelayProxy({ host, port }, ms, { delaysClose = false } = {}) {
  /** @type {Set<net.Socket>} */
  const clients = new Set();
  const listener = net.createServer({ noDelay: true }, (client) => {
    const server = client.pipe(net.connect({ host, port, noDelay: true }));
    clients.add(client);
    server.on('data', (chunk) => setTimeout(() => client.write(chunk), ms));
    const close = () => {
      clients.delete(client);
      client.destroy();
      server.destroy();
    };
    const closeServerSide = delaysClose ? () => setTimeout(() => client.end(close), ms + 1) : close;
    client.on('error', close).on('close', close);
    server.on('error', () => undefined).on('close', closeServerSide);
  });
  await once(listener.listen(0, host), 'listening');
  return {
    host,
    port: /** @type {net.AddressInfo} */ (listener.address()).port,
    stop() {
      listener.close();
      for (const client of clients) client.destroy();
    }
  };
}

module.exports = { startDelayProxy };
