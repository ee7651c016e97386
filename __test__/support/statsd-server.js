'use strict';

// Runs the statsd package from npm as the collector for the tests.

const { spawn } = require('node:child_process');
const dgram = require('node:dgram');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const { createInterface } = require('node:readline');
const { adopt, temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePorts } = require('../../scripts/servers/free-ports');
const { npmTool } = require('../../scripts/downloads/npm-tool');
const { pollUntil } = require('./poll-until');

const HOST = '127.0.0.1';

/** statsd logs with `util.log`, which adds a timestamp and is missing in newer versions of Node.js. */
const START = `require('node:util').log = (text) => console.log(text); require(process.argv[1]);`;

/** @param {number} port */
const listens = (port) => () =>
  new Promise((resolve) => {
    const socket = net.connect(port, HOST, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => resolve(false));
  });

/**
 * @param {{influxdb?: string}} [options] address of an InfluxDB, which receives the aggregates five times a
 *   second
 * @returns {Promise<{port: number, received: () => Promise<string[]>, stop: () => Promise<unknown>}>} one
 *   port for UDP and TCP, and the lines received since the previous call
 */
async function startStatsd({ influxdb } = {}) {
  const program = await npmTool('statsd@0.9.0', 'stats.js');
  const [port, management] = await freePorts(2);
  const settings = {
    servers: ['udp', 'tcp'].map((name) => ({ server: `./servers/${name}`, address: HOST, port })),
    mgmt_address: HOST,
    mgmt_port: management,
    dumpMessages: true,
    flushInterval: 200,
    // Idle metrics are deleted, as in Telegraf.
    deleteIdleStats: true,
    backends: influxdb ? [require.resolve('./telegraf-rows')] : [],
    influxdb
  };
  const file = path.join(temporaryFolder('statsd-'), 'config.js');
  fs.writeFileSync(file, JSON.stringify(settings));
  const child = spawn(process.execPath, ['-e', START, program, file], {
    stdio: ['ignore', 'pipe', 'inherit']
  });
  adopt(child);
  const exit = once(child, 'exit');
  /** @type {string[]} */
  const lines = [];
  const output = createInterface(child.stdout);
  output.on('line', (text) => {
    // Error messages are recorded too, so that tests notice them.
    const [, line] = /^(?:DEBUG: )?(.+)$/.exec(text) ?? [];
    if (line) lines.push(line);
  });
  await pollUntil(listens(port));
  const socket = dgram.createSocket('udp4');
  let asked = 0;
  const received = async () => {
    // Packets arrive in the order in which they were sent.
    const last = `asked:${++asked}|g`;
    socket.send(last, port, HOST);
    while (!lines.includes(last)) await once(output, 'line');
    return lines.splice(0, lines.indexOf(last) + 1).slice(0, -1);
  };
  // Discards the startup messages.
  await received();
  const stop = () => {
    socket.close();
    child.kill();
    return exit;
  };
  return { port, received, stop };
}

module.exports = { startStatsd };
