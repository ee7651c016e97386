// test: download:haproxy-3
'use strict';

// The generated proxy in a failover, on HAProxy 3 and on the HAProxy that is installed.

const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const { it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { generatedFiles } = require('../../cli/setup/generated-files');
const { isDebianX64 } = require('../../scripts/downloads/debian');
const { adopt, temporaryFolder } = require('../../scripts/servers/child-registry');
const { freePort } = require('../../scripts/servers/free-ports');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { haproxy3 } = require('../../scripts/test-runner/downloads');
const { redisFor, sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

const INSTALLED = '/usr/sbin/haproxy';
const USERS = {
  users: ['app on >CHANGE-ME-app ~* +@all'],
  sentinelUsers: ['app on >CHANGE-ME-sentinel-app +@all']
};

/** Starts the proxy without its own account, and returns its port. It uses TLS only with nodes that require it. */
async function startProxy(t, { nodes, sentinels }, [program, ...args]) {
  const { tls } = nodes[0];
  const servers = nodes.map(({ host, port }, i) => ({ host, port, sentinelPort: sentinels[i].port }));
  const files = generatedFiles({ servers, flavour: 'redis' }, '');
  const [cwd, port] = [temporaryFolder('proxy-'), await freePort()];
  const config = files['proxy/haproxy.cfg']
    .replace(/^ {2}(?:user|group) .*/gm, '')
    .replace(tls ? /(?<=fall 1) ssl verify .*/g : / ssl verify .*/g, '')
    .replaceAll('/etc/jambonz-redis-proxy', cwd)
    .replace('bind 127.0.0.1:6390', `bind 127.0.0.1:${port}`);
  fs.writeFileSync(path.join(cwd, 'haproxy.cfg'), config);
  fs.writeFileSync(path.join(cwd, 'haproxy.lua'), files['proxy/haproxy.lua']);
  if (tls) fs.copyFileSync(tls.ca, path.join(cwd, 'ca.crt'));

  const proxy = spawn(program, [...args, '-f', 'haproxy.cfg'], { cwd, stdio: 'ignore' });
  adopt(proxy);
  t.after(() => proxy.kill('SIGKILL'));
  return port;
}

function connect(t, port, key = 'key') {
  const socket = net.connect(port, '127.0.0.1').on('error', () => {});
  const client = { socket, isServed: false };
  socket.on('data', (reply) => (client.isServed = String(reply) === '+OK\r\n')).write(`SET ${key} value\r\n`);
  t.after(() => socket.destroy());
  return client;
}

/** Connects again and again until a client is served, and returns all clients. */
async function connectUntilServed(t, port) {
  const clients = [];
  await pollUntil(async () => {
    clients.push(connect(t, port));
    await sleep(200);
    return clients.some(({ isServed }) => isServed);
  });
  return clients;
}

it('HAProxy 3 leaves no client waiting for a master that has been replaced', async (t) => {
  if (!(await isDebianX64())) return t.skip('it needs Debian on x64');
  const deployment = await sentinelsFor(t, { downAfter: 1000, ...USERS });
  const port = await startProxy(t, deployment, await haproxy3());

  await connectUntilServed(t, port);

  // Clients keep connecting to the crashed master until the Sentinels report the new master.
  (await deployment.masterNode()).kill();
  const clients = await connectUntilServed(t, port);
  await pollUntil(() => clients.every(({ socket, isServed }) => isServed || socket.destroyed), {
    timeout: 60_000
  });
  assert.ok(clients.some(({ isServed }) => !isServed));

  // A hung master closes no connection, so the proxy has to.
  const { socket } = (await connectUntilServed(t, port)).find(({ isServed }) => isServed);
  (await deployment.masterNode()).pause();
  await pollUntil(() => socket.destroyed, { timeout: 90_000 });
});

for (const [name, commandOf] of [
  ['HAProxy 3', async () => (await isDebianX64()) && haproxy3()],
  ['the installed HAProxy', () => fs.existsSync(INSTALLED) && [INSTALLED]]
]) {
  it(`${name} soon leaves a hung master to which clients are still connecting`, async (t) => {
    const command = await commandOf();
    if (!command) return t.skip('it needs Debian on x64, and the package haproxy');
    // Only with TLS does a connection to a hung node stay incomplete.
    const { ca, server } = await makeCertificates(temporaryFolder('certificates-'));
    const nodes = await Promise.all(
      [0, 1].map(() => redisFor(t, { users: USERS.users, tls: { ca, ...server } }))
    );
    const { sentinels } = await sentinelsFor(t, { replicas: 0, sentinels: 2, ...USERS });
    async function announce({ host, port }) {
      for (const sentinel of sentinels) {
        await sentinel.cli('SENTINEL', 'REMOVE', 'mymaster');
        await sentinel.cli('SENTINEL', 'MONITOR', 'mymaster', host, port, 2);
      }
    }
    await announce(nodes[0]);
    const port = await startProxy(t, { nodes, sentinels }, command);
    const { socket } = (await connectUntilServed(t, port)).find(({ isServed }) => isServed);

    // If the master woke up before this connection is closed, it would acknowledge writes that are then lost.
    nodes[0].pause();
    const connecting = connect(t, port);
    await once(connecting.socket, 'connect');
    await announce(nodes[1]);
    await connectUntilServed(t, port);
    await pollUntil(() => socket.destroyed, { timeout: 8000 });
    await pollUntil(() => connecting.isServed || connecting.socket.destroyed, { timeout: 30_000 });

    // This master wakes up in time to complete a connection.
    nodes[0].resume();
    nodes[1].pause();
    const late = connect(t, port, 'late');
    await once(late.socket, 'connect');
    await announce(nodes[0]);
    await connectUntilServed(t, port);
    nodes[1].resume();
    await pollUntil(() => late.isServed || late.socket.destroyed, { timeout: 30_000 });
    assert.equal(late.isServed, (await nodes[0].cli('GET', 'late')) === 'value');
  });
}
