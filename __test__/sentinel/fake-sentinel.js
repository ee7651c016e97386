'use strict';

// A Sentinel that reports what a test tells it to, and real nodes for it to report.

const { RespParser, encodeCommand } = require('../../scripts/servers/resp-parser');
const { redisFor } = require('../support/fixtures');
const { mockServerFor } = require('../support/mock-server');
const { pollUntil } = require('../support/poll-until');

const NAME = 'mymaster';

const nodeOf = ({ host, port }) => `${host}:${port}`;
const addressOf = ({ host, port }) => [host, String(port)];

/** Speaks just enough of Sentinel's language to be asked and listened to. */
class FakeSentinel {
  /** @param {{master: any, epoch?: number, replicas?: any[], info?: string}} says may be changed at any time */
  constructor(says) {
    this.says = says;
    /** How often it was asked for the master. */
    this.asked = 0;
    this.listeners = new Set();
  }

  serve(socket) {
    const parser = new RespParser();
    socket.on('close', () => this.listeners.delete(socket));
    socket.on('data', (chunk) => {
      for (const { value } of parser.push(chunk)) socket.write(this.answer(socket, value));
    });
  }

  answer(socket, [command, ...args]) {
    if (/^psubscribe$/i.test(command)) {
      this.listeners.add(socket);
      return args
        .map((pattern, i) => `*3\r\n$10\r\npsubscribe\r\n$2\r\n${pattern}\r\n:${i + 1}\r\n`)
        .join('');
    }
    if (/^info$/i.test(command) && this.says.info) return bulk(this.says.info);
    return /^sentinel$/i.test(command) ? this.sentinel(args[0].toLowerCase()) : '+OK\r\n';
  }

  /** A list of texts has the form of a command, so that `encodeCommand` can write it. */
  sentinel(question) {
    const { master, epoch = 1, replicas = [] } = this.says;
    if (question === 'get-master-addr-by-name') {
      this.asked++;
      return encodeCommand(addressOf(master));
    }
    if (question === 'master') return encodeCommand(['name', NAME, 'config-epoch', epoch]);
    if (question === 'replicas') return `*${replicas.length}\r\n${replicas.map(asReplica).join('')}`;
    return '*0\r\n';
  }

  publish(channel, message) {
    const pattern = `${channel[0]}*`;
    for (const socket of this.listeners) socket.write(encodeCommand(['pmessage', pattern, channel, message]));
  }
}

const bulk = (text) => `$${Buffer.byteLength(text)}\r\n${text}\r\n`;
const asReplica = ({ host, port }) => encodeCommand(['ip', host, 'port', port, 'flags', 'slave']);

async function fakeSentinel(t, says) {
  const fake = new FakeSentinel(says);
  const { port } = await mockServerFor(t, { onConnect: (socket) => fake.serve(socket) });
  return Object.assign(fake, { host: '127.0.0.1', port });
}

/** A master and its replica, linked. */
async function pairFor(t, options) {
  const master = await redisFor(t, options);
  const replica = await redisFor(t, { ...options, replicaOf: master });
  await pollUntil(async () => (await replica.cli('ROLE'))[3] === 'connected');
  return { master, replica };
}

module.exports = { NAME, addressOf, fakeSentinel, nodeOf, pairFor };
