// test: download:haproxy-3
'use strict';

// The generated proxy on HAProxy 3. The tests of the guides use the HAProxy that is installed.

const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const { it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { generatedFiles } = require('../../cli/setup/generated-files');
const { isDebianX64 } = require('../../scripts/downloads/debian');
const { adopt, temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { haproxy3 } = require('../../scripts/test-runner/downloads');
const { sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

/** Starts the proxy without TLS and without its own account, and returns its port. */
async function startProxy(t, { nodes, sentinels }) {
  const servers = nodes.map(({ host, port }, i) => ({ host, port, sentinelPort: sentinels[i].port }));
  const files = generatedFiles({ servers, flavour: 'redis' }, '');
  const [cwd, port] = [temporaryFolder('proxy-'), await freePort()];
  const config = files['proxy/haproxy.cfg']
    .replace(/^ {2}(?:user|group) .*| ssl verify .*/gm, '')
    .replaceAll('/etc/jambonz-redis-proxy', cwd)
    .replace('bind 127.0.0.1:6390', `bind 127.0.0.1:${port}`);
  fs.writeFileSync(path.join(cwd, 'haproxy.cfg'), config);
  fs.writeFileSync(path.join(cwd, 'haproxy.lua'), files['proxy/haproxy.lua']);

  const [program, ...args] = await haproxy3();
  const proxy = spawn(program, [...args, '-f', 'haproxy.cfg'], { cwd, stdio: 'ignore' });
  adopt(proxy);
  t.after(() => proxy.kill('SIGKILL'));
  return port;
}

it('HAProxy 3 leaves no client waiting for a master that has been replaced', async (t) => {
  if (!(await isDebianX64())) return t.skip('it needs Debian on x64');
  const deployment = await sentinelsFor(t, {
    downAfter: 1000,
    users: ['app on >CHANGE-ME-app ~* +@all'],
    sentinelUsers: ['app on >CHANGE-ME-sentinel-app +@all']
  });
  const port = await startProxy(t, deployment);

  function connect() {
    const socket = net.connect(port, '127.0.0.1').on('error', () => {});
    const client = { socket, isServed: false };
    socket.on('data', (reply) => (client.isServed = String(reply) === '+OK\r\n')).write('SET key value\r\n');
    t.after(() => socket.destroy());
    return client;
  }

  /** Connects again and again until a client is served, and returns all clients. */
  async function connectUntilServed() {
    const clients = [];
    await pollUntil(async () => {
      clients.push(connect());
      await sleep(200);
      return clients.some(({ isServed }) => isServed);
    });
    return clients;
  }

  await connectUntilServed();

  // The proxy is still trying to connect the latest clients when the Sentinels report the new master.
  (await deployment.masterNode()).kill();
  const clients = await connectUntilServed();
  await pollUntil(() => clients.every(({ socket, isServed }) => isServed || socket.destroyed), {
    timeout: 60_000
  });
  assert.ok(clients.some(({ isServed }) => !isServed));

  // A hung master closes no connection, so the proxy has to.
  const { socket } = (await connectUntilServed()).find(({ isServed }) => isServed);
  (await deployment.masterNode()).pause();
  await pollUntil(() => socket.destroyed, { timeout: 90_000 });
});
