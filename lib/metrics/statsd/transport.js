'use strict';

const dgram = require('node:dgram');
const dns = require('node:dns');
const net = require('node:net');
const { setTimeout } = require('../../clock');

/** A packet of this size fits into one Ethernet frame. */
const MAX_PACKET_BYTES = 1400;
/** When this much is waiting for a slow collector, new data is dropped. */
const MAX_BACKLOG_BYTES = 64 * 1024;
const MAX_BACKLOG_PACKETS = 16;
/** The socket stays open this long to receive an ICMP "port unreachable" error. */
const ICMP_WAIT_MS = 1000;

/** @typedef {{send: (lines: string[]) => void, close: () => void}} Transport */
/** @typedef {{host: string, port: number, failed: (error: Error) => void}} Target */

/**
 * @param {string[]} lines
 * @returns {string[]} packets with as many lines as fit
 */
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

/**
 * @param {Target} target
 * @returns {Transport}
 */
function overUdp({ host, port, failed }) {
  /**
   * These packets wait for the DNS lookup.
   * @type {string[]}
   */
  const waiting = [];

  /**
   * @param {string} address
   * @param {string[]} ready
   */
  const sendTo = (address, ready) => {
    const socket = dgram.createSocket(net.isIPv6(address) ? 'udp6' : 'udp4');
    socket.unref();
    socket.on('error', failed);
    // Only a connected socket receives ICMP errors.
    socket.on('connect', () => {
      for (const packet of ready) socket.send(packet, (error) => error && failed(error));
    });
    socket.connect(port, address);
    setTimeout(() => socket.close(), ICMP_WAIT_MS).unref();
  };

  return {
    send(lines) {
      const isLookingUp = waiting.length > 0;
      if (waiting.length > MAX_BACKLOG_PACKETS)
        return failed(new Error(`the DNS lookup of ${host} is too slow`));
      waiting.push(...packets(lines));

      // Only one lookup runs at a time, because each blocks a thread of libuv's small pool. The address is
      // not cached, because the collector may move.
      if (isLookingUp) return;
      // IPv4 comes first, as in hot-shots, because a collector on `localhost` may not listen on ::1.
      dns.lookup(host, { verbatim: false }, (error, address) => {
        const ready = waiting.splice(0);
        if (error) failed(error);
        else sendTo(address, ready);
      });
    },
    close: () => undefined
  };
}

/**
 * @param {Target} target
 * @returns {Transport}
 */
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
    // The socket must be read, or the end of the connection would go unnoticed.
    newSocket.resume();
    return newSocket;
  };

  return {
    send(lines) {
      socket ??= connect();
      if (socket.writableLength < MAX_BACKLOG_BYTES) socket.write(`${lines.join('\n')}\n`);
      else failed(new Error('the collector is not reading fast enough'));
    },
    close: () => void socket?.end()
  };
}

/** @type {Record<string, (target: Target) => Transport>} */
const TRANSPORTS = { udp: overUdp, tcp: overTcp };

module.exports = { TRANSPORTS };
