'use strict';

const dgram = require('node:dgram');
const dns = require('node:dns');
const net = require('node:net');
const { setTimeout } = require('../../clock');

/** Fits into one Ethernet frame. */
const MAX_PACKET_BYTES = 1400;
/** Data that may wait for a slow collector. Beyond that, new data are dropped. */
const MAX_BACKLOG_BYTES = 64 * 1024;
const MAX_BACKLOG_PACKETS = 16;
/** Milliseconds for the ICMP error that nobody listens on the port. */
const ICMP_WAIT_MS = 1000;

/** @typedef {{send: (lines: string[]) => void, close: () => void}} Transport */
/** @typedef {{host: string, port: number, failed: (error: Error) => void}} Target */

/** @param {string[]} lines @returns {string[]} as many lines in each as fit */
function packets(lines) {
  /** @type {string[]} */
  const all = [];
  for (const line of lines) {
    const last = all.at(-1);
    if (last !== undefined && last.length + line.length < MAX_PACKET_BYTES)
      all[all.length - 1] = `${last}\n${line}`;
    else all.push(line);
  }
  return all;
}

/** @param {Target} target @returns {Transport} */
function overUdp({ host, port, failed }) {
  /** Packets that wait for the address. @type {string[]} */
  const waiting = [];

  /** @param {string} address @param {string[]} ready */
  const sendTo = (address, ready) => {
    const socket = dgram.createSocket(net.isIPv6(address) ? 'udp6' : 'udp4');
    socket.unref();
    socket.on('error', failed);
    // Only a connected socket gets that ICMP error.
    socket.on('connect', () => {
      for (const packet of ready) socket.send(packet, (error) => error && failed(error));
    });
    socket.connect(port, address);
    setTimeout(() => socket.close(), ICMP_WAIT_MS).unref();
  };

  return {
    send(lines) {
      const isLookingUp = waiting.length > 0;
      if (waiting.length > MAX_BACKLOG_PACKETS) return failed(new Error(`looking up ${host} takes too long`));
      waiting.push(...packets(lines));
      // One lookup at a time, because each occupies one of the few threads of the process until the name server
      // answers. The address is not kept, because the collector may move.
      if (isLookingUp) return;
      // IPv4 first, as in hot-shots: a collector on `localhost` may not listen on ::1.
      dns.lookup(host, { verbatim: false }, (error, address) => {
        const ready = waiting.splice(0);
        if (error) failed(error);
        else sendTo(address, ready);
      });
    },
    close: () => undefined
  };
}

/** @param {Target} target @returns {Transport} */
function overTcp({ host, port, failed }) {
  /** @type {net.Socket | undefined} */
  let socket;
  const connect = () => {
    const newSocket = net.connect(port, host);
    newSocket.unref();
    newSocket.on('error', failed);
    newSocket.on('close', () => {
      if (socket === newSocket) socket = undefined;
    });
    // Reads and ignores data, because otherwise the end of the connection would not be noticed.
    newSocket.resume();
    return newSocket;
  };
  return {
    send(lines) {
      socket ??= connect();
      if (socket.writableLength < MAX_BACKLOG_BYTES) socket.write(`${lines.join('\n')}\n`);
      else failed(new Error('it does not take them as fast as they come'));
    },
    close: () => void socket?.end()
  };
}

/** @type {Record<string, (target: Target) => Transport>} */
const TRANSPORTS = { udp: overUdp, tcp: overTcp };

module.exports = { TRANSPORTS };
