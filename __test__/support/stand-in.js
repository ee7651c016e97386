'use strict';

// A proxy that makes a real Redis behave like another product.

const { once } = require('node:events');
const net = require('node:net');
const { RespParser } = require('../../scripts/servers/resp-parser');

/**
 * @typedef {undefined | {reply?: string, close?: boolean}} Decision undefined passes the command on
 */

/**
 * @param {import('node:test').TestContext} t closes the proxy
 * @param {{host: string, port: number}} server
 * @param {(command: string) => Decision} decide gets the words of a command, joined and in lower case
 */
async function standIn(t, server, decide) {
  const sockets = new Set();
  const proxy = net.createServer((client) => {
    const upstream = net.connect(server.port, server.host);
    const [commands, replies] = [new RespParser(), new RespParser()];
    /** One entry for each command whose reply is not sent yet. @type {Decision[]} */
    const pending = [];
    const sendOwnReplies = () => {
      while (pending[0]) {
        const { reply, close } = pending.shift();
        if (reply) client.write(`${reply}\r\n`);
        if (close) client.end();
      }
    };
    for (const [socket, other] of [
      [client, upstream],
      [upstream, client]
    ]) {
      sockets.add(socket);
      socket.on('error', () => undefined).on('close', () => other.destroy());
    }
    client.on('data', (chunk) => {
      for (const { value, bytes } of commands.push(chunk)) {
        const decision = decide(value.join(' ').toLowerCase());
        pending.push(decision);
        if (!decision) upstream.write(bytes);
        sendOwnReplies();
      }
    });
    upstream.on('data', (chunk) => {
      for (const { bytes } of replies.push(chunk)) {
        client.write(bytes);
        pending.shift();
        sendOwnReplies();
      }
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    proxy.close();
    for (const socket of sockets) socket.destroy();
  });
  return { host: '127.0.0.1', port: proxy.address().port };
}

module.exports = { standIn };
