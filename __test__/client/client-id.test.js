'use strict';

// The result of CLIENT ID identifies a client in other commands, on whichever connection it blocks or
// subscribes.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { after, before, describe, it } = require('node:test');
const { Redis } = require('../..');
const { startRedis } = require('../../scripts/servers/redis-server');
const { pollUntil } = require('../support/poll-until');
const { replaceConnections } = require('../support/replace-connections');
const { compareAll } = require('../support/side-by-side');

describe('the result of CLIENT ID, as in ioredis', () => {
  compareAll({
    'works with CLIENT UNBLOCK': async (c, context) => {
      const worker = context.create();
      const number = await worker.client('ID');
      const blocked = worker.blpop('none', 0);
      await pollUntil(async () =>
        (await context.server.cli('INFO', 'clients')).includes('blocked_clients:1')
      );
      return [await c.client('UNBLOCK', number), await blocked, await c.client('UNBLOCK', number)];
    },
    'works with CLIENT TRACKING REDIRECT': async (c, context) => {
      const listener = context.create();
      const number = await listener.client('ID');
      await listener.subscribe('__redis__:invalidate');
      const reader = context.create();
      await reader.client('TRACKING', 'ON', 'REDIRECT', number);
      await reader.get('k');
      const told = once(listener, 'message');
      await c.set('k', 'v');
      return told;
    }
  });
});

describe('CLIENT TRACKING', () => {
  let server;
  before(async () => {
    server = await startRedis();
  });
  after(() => server.stop());

  it('is restored after the reader or the listener reconnects', async () => {
    const create = (connectionName) => new Redis({ host: server.host, port: server.port, connectionName });
    const [listener, reader] = [create('listener'), create('reader')];
    const number = await listener.client('ID');
    await listener.subscribe('__redis__:invalidate');
    await reader.client('TRACKING', 'ON', 'REDIRECT', number);
    for (const lost of ['reader', 'listener']) {
      await replaceConnections(server, lost);
      let invalidation;
      listener.once('message', (...args) => {
        invalidation = args;
      });
      // A read is tracked only after the client has turned tracking on again.
      await pollUntil(async () => {
        await reader.get('k');
        await server.cli('INCR', 'k');
        return invalidation !== undefined;
      });
      assert.deepEqual(invalidation, ['__redis__:invalidate', 'k'], lost);
    }
    for (const client of [listener, reader]) client.disconnect();
  });
});
