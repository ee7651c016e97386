'use strict';

// A client in a process with its own /etc/hosts (see sentinel/dns.test.js). It prints one line for each
// observation.

const { Redis } = require('../..');

const [port, name] = process.argv.slice(2);
const client = new Redis({ sentinels: [{ host: 'sentinel.test', port: Number(port) }], name });
client.on('error', () => undefined);
client.on('node', (node) => console.log(`ready ${node}`));

let reachable = false;
setInterval(() => {
  const [sentinel] = client.health().sentinels;
  if (!sentinel || sentinel.reachable === reachable) return;
  reachable = sentinel.reachable;
  console.log(reachable ? 'sentinel up' : 'sentinel down');
}, 20);
