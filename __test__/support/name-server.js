'use strict';

// A minimal DNS server that handles one address question per query.

const dgram = require('node:dgram');
const { once } = require('node:events');

const TYPES = { 1: 'a', 28: 'aaaa' };
const SERVFAIL = 2;
const NXDOMAIN = 3;
const HEADER = 12;
/** The two queries of a lookup arrive within this time. */
const BOTH_QUERIES_MS = 50;

/** @param {string} address */
function bytesOf(address) {
  if (address.includes('.')) return Buffer.from(address.split('.').map(Number));
  const [head, tail = ''] = address.split('::').map((part) => (part ? part.split(':') : []));
  const groups = [...head, ...Array(8 - head.length - tail.length).fill('0'), ...tail];
  return Buffer.from(groups.map((group) => group.padStart(4, '0')).join(''), 'hex');
}

/** @param {Buffer} query */
function questionOf(query) {
  const labels = [];
  let at = HEADER;
  for (; query[at] > 0; at += query[at] + 1)
    labels.push(query.toString('latin1', at + 1, at + 1 + query[at]));
  return { name: labels.join('.').toLowerCase(), type: TYPES[query.readUInt16BE(at + 1)], end: at + 5 };
}

/**
 * @param {Buffer} query
 * @param {number} end of the question
 * @param {number} code
 * @param {string[]} addresses
 */
function answerTo(query, end, code, addresses) {
  const head = Buffer.from(query.subarray(0, end));
  head.writeUInt16BE(0x8580 | code, 2);
  head.writeUInt16BE(addresses.length, 6);
  head.writeUInt32BE(0, 8);
  const records = addresses.map((address) => {
    const data = bytesOf(address);
    const record = Buffer.alloc(12);
    record.writeUInt16BE(0xc000 | HEADER, 0);
    record.writeUInt16BE(data.length === 4 ? 1 : 28, 2);
    record.writeUInt16BE(1, 4);
    record.writeUInt16BE(data.length, 10);
    return Buffer.concat([record, data]);
  });
  return Buffer.concat([head, ...records]);
}

/**
 * Starts the server on 127.0.0.1:53.
 * @param {Map<string, {a?: string[], aaaa?: string[], delay?: number, silent?: boolean | 'a' | 'aaaa', fails?: boolean,
 *   failsWithAaaa?: boolean, aaaaAfter?: Promise<unknown>}>} names the records, which the test may change.
 *   `failsWithAaaa` also fails the query for A of the same lookup, so that glibc has the result that musl has if only
 *   the query for AAAA fails. `aaaaAfter` delays the answers for AAAA until it resolves
 * @returns {Promise<dgram.Socket>} emits `question` with the name and the type of each query
 */
async function startNameServer(names) {
  const socket = dgram.createSocket('udp4');
  /** The name and the port of each lookup that has asked for AAAA. */
  const askedAaaa = new Set();
  let isClosed = false;
  socket.on('close', () => (isClosed = true));
  socket.on('message', async (query, { port, address }) => {
    const { name, type, end } = questionOf(query);
    const entry = names.get(name);
    socket.emit('question', name, type);
    if (entry?.silent === true || (type && entry?.silent === type)) return;
    if (type === 'aaaa') askedAaaa.add(`${name} ${port}`);
    if (type === 'aaaa') await entry?.aaaaAfter;

    const send = () => {
      if (isClosed) return;
      const fails = entry?.fails || (entry?.failsWithAaaa && askedAaaa.has(`${name} ${port}`));
      const code = fails ? SERVFAIL : entry ? 0 : NXDOMAIN;
      socket.send(answerTo(query, end, code, entry?.[type] ?? []), port, address);
    };
    setTimeout(send, entry?.delay ?? (entry?.failsWithAaaa ? BOTH_QUERIES_MS : 0));
  });
  socket.bind(53, '127.0.0.1');
  await once(socket, 'listening');
  return socket;
}

module.exports = { startNameServer };
