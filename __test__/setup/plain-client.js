'use strict';

// A client that knows one address and no password. It writes until stdin closes, and then prints the outcomes.

const { randomUUID } = require('node:crypto');
const net = require('node:net');
const { setTimeout: sleep } = require('node:timers/promises');

/** The proxy looks for a new master this often. */
const WRITE_INTERVAL_MS = 50;

const [host, port] = process.argv.slice(2);
let socket;
let onReply;

/** @returns {Promise<string>} the raw reply, or `closed` */
function send(command) {
  if (!socket) {
    socket = net.connect(Number(port), host);
    socket.on('data', (reply) => onReply(String(reply)));
    socket.on('error', () => {});
  }
  return new Promise((resolve) => {
    const onClose = () => {
      socket = undefined;
      resolve('closed');
    };
    if (socket.closed) return onClose();
    socket.once('close', onClose);
    onReply = (reply) => {
      socket.off('close', onClose);
      resolve(reply);
    };
    socket.write(`${command}\r\n`);
  });
}

async function main() {
  process.stdin.resume();
  const acknowledged = [];
  const failed = [];
  await send('PING');
  process.stdout.write('ready\n');
  do {
    const value = randomUUID();
    const reply = await send(`RPUSH plain ${value}`);
    if (reply.startsWith(':')) acknowledged.push(value);
    else failed.push(reply);
    await sleep(WRITE_INTERVAL_MS);
  } while (!process.stdin.readableEnded);
  process.stdout.write(JSON.stringify({ acknowledged, failed }));
  socket?.destroy();
}
main();
