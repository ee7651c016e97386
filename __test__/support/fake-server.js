'use strict';

const { once } = require('node:events');
const net = require('node:net');
const { RespParser } = require('../../scripts/servers/resp-parser');

/** The replies of a healthy Redis to the handshake commands. */
const GREETINGS = {
  ping: '+PONG\r\n',
  role: '*3\r\n$6\r\nmaster\r\n:0\r\n*0\r\n',
  client: '+OK\r\n',
  info: '$0\r\n\r\n',
  auth: '+OK\r\n',
  select: '+OK\r\n',
  quit: '+OK\r\n'
};

/** A server that completes the handshake, and lets the test decide how it handles all other commands. */
class FakeServer {
  /**
   * @param {object} behaviour
   * @param {(socket: net.Socket) => void} [behaviour.onConnect] replaces all command handling
   * @param {(socket: net.Socket, command: string[]) => string | Buffer | void} [behaviour.onCommand] returns
   *   the reply
   */
  constructor({ onConnect, onCommand = () => undefined }) {
    this.sockets = new Set();
    /** The number of accepted connections. */
    this.accepted = 0;
    this.server = net.createServer((socket) => {
      this.accepted++;
      this.sockets.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => this.sockets.delete(socket));
      if (onConnect) onConnect(socket);
      else serve(socket, onCommand);
    });
  }

  async listen() {
    this.server.listen(0, '127.0.0.1');
    await once(this.server, 'listening');
    this.host = '127.0.0.1';
    this.port = /** @type {net.AddressInfo} */ (this.server.address()).port;
  }

  stop() {
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }
}

function serve(socket, onCommand) {
  const parser = new RespParser();
  socket.on('data', (chunk) => {
    for (const { value } of parser.push(chunk)) {
      const answer = GREETINGS[String(value[0]).toLowerCase()] ?? onCommand(socket, value);
      if (answer !== undefined) socket.write(answer);
    }
  });
}

/**
 * @param {import('node:test').TestContext} t
 * @param {ConstructorParameters<typeof FakeServer>[0]} behaviour
 */
async function fakeServer(t, behaviour) {
  const server = new FakeServer(behaviour);
  await server.listen();
  t.after(() => server.stop());
  return server;
}

/**
 * Writes the text repeatedly, as fast as the peer reads it.
 * @param {net.Socket} socket
 * @param {string | Buffer} text
 */
function pourOut(socket, text) {
  const more = () => {
    while (!socket.destroyed && socket.write(text));
    if (!socket.destroyed) socket.once('drain', more);
  };
  more();
}

module.exports = { GREETINGS, FakeServer, fakeServer, pourOut };
