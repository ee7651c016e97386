// test: quick
'use strict';

const { spawn, spawnSync } = require('node:child_process');
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const readline = require('node:readline');
const { test } = require('node:test');
const { on } = require('node:events');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { sentinelsFor } = require('../support/fixtures');

/** A hosts file of one's own takes a mount namespace, and that takes root on Linux. */
const possible = () => spawnSync('unshare', ['--mount', 'true']).status === 0;

/** Makes a Sentinel reachable at another loopback address; `close()` takes it away like a pod that ends. */
async function publishAt(host, sentinel) {
  const sockets = new Set();
  const server = net.createServer((socket) => {
    const inner = net.connect(sentinel.port, sentinel.host);
    for (const [one, other] of [
      [socket, inner],
      [inner, socket]
    ]) {
      sockets.add(one);
      one.on('error', () => undefined).on('close', () => other.destroy());
      one.pipe(other);
    }
  });
  await new Promise((resolve) => server.listen(sentinel.port, host, resolve));
  return () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
}

test('a Sentinel that comes back under its name with another address is followed', async (t) => {
  if (!possible()) return t.skip('needs root and unshare, for a hosts file of its own');
  const deployment = await sentinelsFor(t, { sentinels: 1, quorum: 1, replicas: 1 });
  const hosts = path.join(temporaryFolder('dns-'), 'hosts');
  const resolveTo = (address) => fs.writeFileSync(hosts, `127.0.0.1 localhost\n${address} sentinel.test\n`);
  const [sentinel] = deployment.sentinels;
  resolveTo('127.0.0.2');
  let unpublish = await publishAt('127.0.0.2', sentinel);
  const script = `mount --bind '${hosts}' /etc/hosts && exec '${process.execPath}' '${require.resolve('../support/dns-client')}' ${sentinel.port} ${deployment.name}`;
  const child = spawn('unshare', ['--mount', 'sh', '-c', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => {
    child.kill('SIGKILL');
    unpublish();
  });
  const lines = on(readline.createInterface({ input: child.stdout }), 'line');
  /** Reads on until the child has said all of these, in any order. */
  const says = async (...texts) => {
    const awaited = new Set(texts);
    while (awaited.size > 0) awaited.delete((await lines.next()).value[0]);
  };
  await says(`ready 127.0.0.1:${deployment.master.port}`, 'sentinel up');

  unpublish();
  await says('sentinel down');
  resolveTo('127.0.0.3');
  unpublish = await publishAt('127.0.0.3', sentinel);
  await says('sentinel up');

  await deployment.failover();
  await says(`ready 127.0.0.1:${deployment.replicas[0].port}`);
});
