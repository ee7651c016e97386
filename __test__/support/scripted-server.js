'use strict';

const { once } = require('node:events');
const net = require('node:net');
const { RespParser } = require('../../scripts/servers/resp-parser');

/** @param {any} value an Error for an error reply @returns {string} */
function encodeReply(value) {
  if (value === null || value === undefined) return '$-1\r\n';
  if (value instanceof Error) return `-${value.message}\r\n`;
  if (typeof value === 'number') return `:${value}\r\n`;
  if (Array.isArray(value)) return `*${value.length}\r\n${value.map(encodeReply).join('')}`;
  const text = String(value);
  return `$${Buffer.byteLength(text)}\r\n${text}\r\n`;
}

/**
 * Starts a server for replies that a real server cannot be made to send.
 * @param {(socket: net.Socket) => void} serve
 */
async function startServer(serve) {
  /** @type {Set<net.Socket>} */
  const sockets = new Set();
  const server = net.createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
    serve(socket);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = /** @type {net.AddressInfo} */ (server.address());
  return {
    port,
    stop() {
      for (const socket of sockets) socket.destroy();
      server.close();
    }
  };
}

/**
 * @param {(command: string[]) => any} answer receives each command after the handshake, in lower case
 * @returns {(socket: net.Socket) => void}
 */
const answering = (answer) => (socket) => {
  const parser = new RespParser();
  socket.on('data', (chunk) => {
    for (const { value } of parser.push(chunk)) {
      const command = value.map((/** @type {Buffer} */ part) => String(part).toLowerCase());
      const [name, ...args] = command;
      if (name === 'ping') socket.write('+PONG\r\n');
      else if (name === 'client') socket.write('+OK\r\n');
      else if (name === 'psubscribe')
        socket.write(args.map((pattern, i) => encodeReply([name, pattern, i + 1])).join(''));
      else socket.write(encodeReply(answer(command)));
    }
  });
};

/**
 * Returns a handler that acts as a Sentinel with the given state.
 * @param {object} says
 * @param {[string, string | number] | null} says.master address
 * @param {Record<string, string | number>} [says.about] further fields for SENTINEL MASTER
 * @param {Record<string, string | number>[]} [says.replicas]
 * @param {Record<string, string | number>[]} [says.sentinels]
 */
function asSentinel({ master, about = {}, replicas = [], sentinels = [] }) {
  const well = { 'last-ok-ping-reply': 100 };
  const flat = (/** @type {object} */ fields) => Object.entries(fields).flat().map(String);
  const group = {
    flags: 'master',
    'config-epoch': 1,
    quorum: 1,
    'down-after-milliseconds': 3000,
    'failover-timeout': 60_000,
    'num-slaves': replicas.length,
    'num-other-sentinels': sentinels.length
  };
  /** @type {Record<string, () => any>} */
  const answers = {
    'get-master-addr-by-name': () => master?.map(String),
    master: () => flat({ ip: master?.[0], port: master?.[1], ...well, ...group, ...about }),
    replicas: () =>
      replicas.map((replica) =>
        flat({ flags: 'slave', 'slave-priority': 100, 'master-link-status': 'ok', ...well, ...replica })
      ),
    sentinels: () => sentinels.map((sentinel) => flat({ flags: 'sentinel', ...well, ...sentinel })),
    myid: () => 'a'.repeat(40),
    ckquorum: () => 'OK 1 usable Sentinels'
  };
  return answering(([command, question]) => {
    if (command === 'role') return ['sentinel', ['mymaster']];
    if (command === 'sentinel' && question in answers) return answers[question]();
    return new Error('ERR unknown command');
  });
}

module.exports = { answering, asSentinel, startServer };
