'use strict';

// A program that connects with `node:tls` and with the client, and prints whether each has got a reply.
// Its arguments are the port, the TLS options as JSON, and code to run before this package is loaded.

const tls = require('node:tls');

const [port, json, preparation] = process.argv.slice(2);
const options = JSON.parse(json);
new Function('tls', 'options', preparation)(tls, options);
const address = { host: '127.0.0.1', port: Number(port) };

const withClient = () =>
  new Promise((resolve, reject) => {
    const { Redis } = require('../..');
    new Redis({ ...address, tls: options }).on('error', reject).ping().then(resolve, reject);
  });

const withNode = () =>
  new Promise((resolve, reject) => {
    const socket = tls.connect({ ...address, ...options }, () => socket.write('*1\r\n$4\r\nPING\r\n'));
    socket.on('data', resolve).on('error', reject).on('close', reject);
  });

const outcome = (connect) =>
  connect().then(
    () => 'connects',
    (error) => `refuses: ${error?.message}`
  );

outcome(withClient).then(async (client) => {
  process.stdout.write(JSON.stringify({ client, node: await outcome(withNode) }), () => process.exit());
});
