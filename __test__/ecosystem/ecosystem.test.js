'use strict';

// Runs packages that expect an ioredis client with this client, against a standalone Redis with and without
// latency.

const { after, before, describe, it } = require('node:test');
const { Redis } = require('../..');
const { clientGroup } = require('../support/fixtures');
const { packages } = require('../support/packages');
const { speechUtils } = require('../support/packages/speech-utils');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');

/** A package that hangs fails its own test, and the others still run. */
const timeout = 20_000;

let server;
/** This proxy delays each packet by 5 ms. */
let line;
before(async () => {
  server = await startRedis();
  line = await startProxy({ target: server });
  await line.setMode('delay', 5);
});
after(async () => {
  await line.stop();
  await server.stop();
});

for (const [where, address] of [
  ['on loopback', () => server],
  ['with 5 ms of latency', () => line]
]) {
  describe(`packages that take an ioredis client, ${where}`, () => {
    for (const { name, play } of packages) {
      it(name, { timeout }, async () => {
        await server.cli('FLUSHALL');
        const { host, port } = address();
        const clients = clientGroup((options) => new Redis({ host, port, ...options }));
        const part = play(clients.create, clients.keep);
        try {
          await part.init?.();
          await part.work(1);
          await part.work(2);
        } finally {
          await part.stop?.();
          clients.disconnectAll();
        }
      });
    }
  });
}

describe('a package that requires realtimedb-helpers through an npm alias', () => {
  it('speech-utils', { timeout }, async () => {
    const address = { host: server.host, port: server.port };
    const part = await speechUtils((make, logger) => make(address, logger));
    try {
      await part.work(1);
    } finally {
      await part.stop();
    }
  });
});
