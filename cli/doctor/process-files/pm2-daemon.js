'use strict';

// Asks a pm2 daemon for its list of apps, as `pm2 jlist` does. That command is not used, because it may be missing from
// the PATH, and starts a daemon if none runs.
//
// A message has one byte with the protocol version and the number of its parts. Each part has a length of four bytes,
// and begins with `j:` for JSON or `s:` for a string.

const net = require('node:net');

const TIMEOUT_MS = 3000;
const VERSION_1_WITH_TWO_PARTS = 0x12;
const LENGTH_BYTES = 4;
const FIRST_PART = 1 + LENGTH_BYTES;

/** @param {string} text in ASCII */
function partOf(text) {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32BE(text.length);
  return Buffer.concat([length, Buffer.from(text)]);
}

const REQUEST = Buffer.concat([
  Buffer.of(VERSION_1_WITH_TWO_PARTS),
  partOf(`j:${JSON.stringify({ type: 'call', method: 'getMonitorData', args: [{}] })}`),
  partOf('s:doctor')
]);

/**
 * @param {net.Socket} socket
 * @returns {Promise<any>} the first part of the next message
 */
async function readReply(socket) {
  let received = Buffer.alloc(0);
  for await (const chunk of socket) {
    received = Buffer.concat([received, chunk]);
    const end = received.length < FIRST_PART ? Infinity : FIRST_PART + received.readUInt32BE(1);
    if (received.length >= end) return JSON.parse(received.toString('utf8', FIRST_PART + 'j:'.length, end));
  }
  throw new Error('the pm2 daemon has closed the connection');
}

/**
 * @param {string} path of the daemon's socket
 * @returns {Promise<Record<string, any>[]>} the settings of each app; empty if the daemon does not reply
 */
async function listPm2Apps(path) {
  const socket = net.connect({ path, signal: AbortSignal.timeout(TIMEOUT_MS) });
  try {
    socket.write(REQUEST);
    const [apps] = (await readReply(socket)).args;
    return apps.map((/** @type {any} */ app) => ({ ...app.pm2_env }));
  } catch {
    return [];
  } finally {
    socket.destroy();
  }
}

module.exports = { listPm2Apps };
