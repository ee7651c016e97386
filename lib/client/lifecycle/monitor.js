'use strict';

const { constants } = require('node:buffer');
const { closedError } = require('../../errors');

/**
 * @param {import('../../connection/connection').Connection} connection one that is about to send MONITOR
 * @param {import('../events').ClientEvents} events
 */
function emitMonitorLines(connection, events) {
  connection.setPushListener((/** @type {Buffer} */ line) => {
    const { time, args, source, database } = readMonitorLine(line);
    events.emit('monitor', time, args, source, database);
  });
}

/**
 * @param {import('../redis').Redis} client
 * @returns {Promise<import('../redis').Redis>} a second client, which emits `monitor` for every command that
 *   the server executes
 */
function monitor(client) {
  const second = client.duplicate({ monitor: true, lazyConnect: false });
  return new Promise((resolve, reject) => {
    const removeListeners = () =>
      second.off('monitoring', onMonitoring).off('end', onEnd).off('error', onError);
    const onMonitoring = () => {
      removeListeners();
      resolve(second);
    };
    const onEnd = () => onError(closedError());
    const onError = (/** @type {unknown} */ error) => {
      removeListeners();
      second.disconnect();
      reject(error);
    };

    second.on('monitoring', onMonitoring).on('end', onEnd).on('error', onError);
  });
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const HEX = 0x78;

/**
 * The escape sequences in the output of MONITOR.
 * @type {Record<string, string>}
 */
const ESCAPES = { n: '\n', r: '\r', t: '\t', a: '\x07', b: '\b' };
const ESCAPED = new Map(
  Object.entries(ESCAPES).map(([char, byte]) => [char.charCodeAt(0), byte.charCodeAt(0)])
);

/**
 * Decodes arguments in place, without a copy, because they may have millions of bytes.
 * @param {Buffer} line is overwritten by the decoded arguments
 * @param {number} at the position of the first quote
 */
function readArguments(line, at) {
  const args = [];
  while (line[at] === QUOTE) {
    const start = ++at;
    let end = start;
    for (; at < line.length && line[at] !== QUOTE; at++) {
      let byte = line[at];
      if (byte === BACKSLASH) {
        byte = line[++at];
        if (byte === HEX) {
          byte = Number.parseInt(line.toString('latin1', at + 1, at + 3), 16);
          at += 2;
        } else byte = ESCAPED.get(byte) ?? byte;
      }
      line[end++] = byte;
    }

    args.push(line.toString('utf8', start, Math.min(end, start + constants.MAX_STRING_LENGTH)));
    // Skip the closing quote and the space.
    at += 2;
  }
  return args;
}

/**
 * Reads a line of MONITOR: `1339518083.107412 [0 127.0.0.1:60866] "keys" "*"`.
 * @param {Buffer} line is overwritten by the decoded arguments
 * @returns {{time: string, args: string[], source: string, database: string}}
 */
function readMonitorLine(line) {
  const end = line.indexOf('] "');
  const [, time = '', database = '', source = ''] =
    /^(\S+) \[(\S+) (.*)$/s.exec(line.toString('utf8', 0, Math.max(end, 0))) ?? [];
  return { time, args: end < 0 ? [] : readArguments(line, end + 2), source, database };
}

module.exports = { emitMonitorLines, monitor };
