'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { RespParser } = require('../../scripts/servers/resp-parser');
const { examine } = require('../support/examine');
const { mockServerFor } = require('../support/mock-server');

/** One reply of each RESP type. The handshake gets valid replies. */
const REPLIES = [
  '+OK',
  ':7',
  '$-1',
  '*-1',
  '*0',
  '$3\r\nabc',
  '*2\r\n$1\r\na\r\n:1',
  '*1\r\n*2\r\n*0\r\n$-1',
  '-ERR no',
  '*3\r\n$-1\r\n$-1\r\n$-1'
];

/** @param {string} reply for every command except those of the handshake */
const answering = (reply) => (/** @type {import('node:net').Socket} */ socket) => {
  const parser = new RespParser();
  socket.on('data', (chunk) => {
    for (const { value } of parser.push(chunk)) {
      const name = String(value[0]).toLowerCase();
      socket.write(name === 'ping' ? '+PONG\r\n' : `${name === 'client' ? '+OK' : reply}\r\n`);
    }
  });
};

/** @param {number} port */
const environments = (port) => [
  { JAMBONES_REDIS_HOST: '127.0.0.1', JAMBONES_REDIS_PORT: String(port) },
  { JAMBONES_REDIS_SENTINELS: `127.0.0.1:${port}`, JAMBONES_REDIS_SENTINEL_MASTER_NAME: 'mymaster' }
];

/** @param {(socket: import('node:net').Socket) => void} serve */
async function assertFindings(t, serve) {
  const { port } = await mockServerFor(t, { onConnect: serve });
  for (const { exitCode, findings, text } of await Promise.all(environments(port).map(examine))) {
    assert.ok(
      findings.some(({ level }) => level !== 'ok'),
      text
    );
    assert.notEqual(exitCode, 0);
  }
}

describe('doctor reports a problem for a server that is not Redis', { concurrency: true }, () => {
  for (const reply of REPLIES) {
    it(`the reply to every command is ${JSON.stringify(reply)}`, (t) => assertFindings(t, answering(reply)));
  }
  it('the server speaks HTTP', (t) =>
    assertFindings(t, (socket) => socket.once('data', () => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'))));
  it('the server closes each connection immediately', (t) => assertFindings(t, (socket) => socket.destroy()));
});
