// test: quick runtime
'use strict';

// Commands after the process was frozen (Lambda, `docker pause`) or busy.

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('../..');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { startRedis } = require('../../scripts/servers/redis-server');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');

/** Another process has the server close all connections, while this one stands still. @param {string} socket */
function closeMeanwhile(socket) {
  const script = `
    const socket = require('node:net').connect(${JSON.stringify(socket)});
    socket.end('CLIENT KILL TYPE normal\\r\\n').resume();`;
  execFileSync(process.execPath, ['-e', script]);
}

describe('a command on an idle connection that the server has closed meanwhile', async () => {
  const { server: binary } = await findRedis();
  const skip = !(await supportsTls(binary));

  /** @param {object} settings of the server @param {object} [options] of the clients */
  const incrementAfterwards = async (settings, options) => {
    const unixSocket = path.join(temporaryFolder('busy-'), 'redis');
    const server = await startRedis({ unixSocket, ...settings });
    const clients = Array.from(
      { length: 10 },
      () => new Redis({ host: server.host, port: server.port, ...options })
    );
    await Promise.all(clients.map((client) => client.ping()));
    await sleep(50);
    closeMeanwhile(unixSocket);
    const counts = await Promise.all(clients.map((client) => client.incr('n')));
    assert.deepEqual(
      counts.sort((a, b) => a - b),
      [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
    );
    for (const client of clients) client.disconnect();
    await server.stop();
  };

  it('is sent on the next connection', () => incrementAfterwards({}));

  it('is sent on the next connection with TLS', { skip }, async () => {
    const { ca, server } = await makeCertificates(temporaryFolder('busy-tls-'));
    const tls = { ca, cert: server.cert, key: server.key };
    await incrementAfterwards({ tls }, { tls: { ca: fs.readFileSync(ca, 'utf8') } });
  });
});
