'use strict';

// A port that tells TLS from plain text by the first byte, as ElastiCache and Redis Enterprise do.

const { once } = require('node:events');
const net = require('node:net');
const { setTimeout: sleep } = require('node:timers/promises');

const TLS_HANDSHAKE = 0x16;

/**
 * @param {import('node:test').TestContext} t
 * @param {{port: number}} server gets the connections with TLS, after `delay` milliseconds
 * @param {{plainReply: string, delay?: number}} behaviour
 */
async function sharedPort(t, server, { plainReply, delay = 0 }) {
  const sockets = new Set();
  const keep = (socket) => {
    sockets.add(socket);
    return socket.on('error', () => {});
  };
  const listener = net.createServer(async (socket) => {
    const first = await new Promise((resolve) => keep(socket).once('data', resolve));
    if (first[0] !== TLS_HANDSHAKE) return socket.end(plainReply);
    socket.pause().unshift(first);
    await sleep(delay);
    if (!socket.destroyed) socket.pipe(keep(net.connect(server.port, '127.0.0.1'))).pipe(socket);
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    listener.close();
    for (const socket of sockets) socket.destroy();
  });
  return { host: '127.0.0.1', port: listener.address().port };
}

module.exports = { sharedPort };
