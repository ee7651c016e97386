'use strict';

// A server for the replies and the TLS behavior that a real Redis cannot be made to produce.

const { once } = require('node:events');
const net = require('node:net');
const { createServer: createTlsServer } = require('node:tls');
const { RespParser } = require('../../scripts/servers/resp-parser');

/** The replies of a healthy Redis to the handshake commands. */
const HANDSHAKE_REPLIES = {
  ping: '+PONG\r\n',
  role: '*3\r\n$6\r\nmaster\r\n:0\r\n*0\r\n',
  client: '+OK\r\n',
  info: '$0\r\n\r\n',
  auth: '+OK\r\n',
  select: '+OK\r\n',
  quit: '+OK\r\n'
};

/**
 * @typedef {object} Behaviour
 * @property {(socket: net.Socket, command: string[]) => string | Buffer | void} [onCommand] returns the reply to
 *   a command that is not in `handshake`
 * @property {Record<string, string>} [handshake] fixed replies by command name, default `HANDSHAKE_REPLIES`
 * @property {(socket: net.Socket) => void} [onConnect] replaces all command handling
 * @property {import('node:tls').TlsOptions} [tls]
 */

/** @param {net.Socket} socket @param {Behaviour} behaviour */
function answerCommands(socket, { onCommand, handshake = HANDSHAKE_REPLIES }) {
  const parser = new RespParser();
  socket.on('data', (chunk) => {
    for (const { value } of parser.push(chunk)) {
      const reply = handshake[String(value[0]).toLowerCase()] ?? onCommand?.(socket, value);
      if (reply !== undefined) socket.write(reply);
    }
  });
}

/** @param {Behaviour} behaviour */
async function startMockServer(behaviour) {
  const { tls, onConnect = (socket) => answerCommands(socket, behaviour) } = behaviour;
  const sockets = new Set();
  const mock = {
    server: tls ? createTlsServer(tls, accept) : net.createServer(accept),
    host: '127.0.0.1',
    port: 0,
    /** The open connections. */
    sockets,
    /** The number of accepted connections. */
    accepted: 0,
    /** Closes the connections, and keeps listening. */
    drop() {
      for (const socket of sockets) socket.destroy();
    },
    stop() {
      mock.server.close();
      mock.drop();
    }
  };
  function accept(socket) {
    mock.accepted++;
    sockets.add(socket);
    socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
    onConnect(socket);
  }
  await once(mock.server.listen(0, mock.host), 'listening');
  mock.port = mock.server.address().port;
  return mock;
}

/**
 * Starts a mock server that stops when the test ends.
 * @param {import('node:test').TestContext} t
 * @param {Behaviour} behaviour
 */
async function mockServerFor(t, behaviour) {
  const mock = await startMockServer(behaviour);
  t.after(mock.stop);
  return mock;
}

/** An `onCommand` that replies with the first argument. */
const echo = (_socket, [, text]) => `+${text}\r\n`;

/**
 * Writes the text repeatedly, as fast as the peer reads it.
 * @param {net.Socket} socket
 * @param {string | Buffer} text
 */
function flood(socket, text) {
  const more = () => {
    while (!socket.destroyed && socket.write(text));
    if (!socket.destroyed) socket.once('drain', more);
  };
  more();
}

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
 * Returns the behaviour of a Sentinel with the given state.
 * @param {object} says
 * @param {[string, string | number] | null} says.master address
 * @param {Record<string, string | number>} [says.about] further fields for SENTINEL MASTER
 * @param {Record<string, string | number>[]} [says.replicas]
 * @param {Record<string, string | number>[]} [says.sentinels]
 * @returns {Behaviour}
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
  const onCommand = (_socket, command) => {
    const [name, ...args] = command.map((part) => String(part).toLowerCase());
    if (name === 'psubscribe') return args.map((pattern, i) => encodeReply([name, pattern, i + 1])).join('');
    if (name === 'role') return encodeReply(['sentinel', ['mymaster']]);
    if (name === 'sentinel' && args[0] in answers) return encodeReply(answers[args[0]]());
    return '-ERR unknown command\r\n';
  };
  const { ping, client } = HANDSHAKE_REPLIES;
  return { handshake: { ping, client }, onCommand };
}

module.exports = {
  HANDSHAKE_REPLIES,
  asSentinel,
  echo,
  encodeReply,
  flood,
  mockServerFor,
  startMockServer
};
