'use strict';

// Later commands rely on a `select()`, so it takes effect even if its caller has stopped waiting.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { inspect } = require('node:util');
const { withProxy } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');

describe('a select() that expires', () => {
  const fixture = withProxy();
  const usedDatabases = async () => String(await fixture.server.cli('INFO', 'keyspace')).match(/db\d+/g);
  const briefly = (client) => client.withOptions({ deadline: 100 });

  async function offlineClient(options) {
    await fixture.proxy.setMode('refuse');
    return fixture.viaProxy({ retryStrategy: () => 20, ...options });
  }
  const endOutage = (client) => Promise.all([nextEvent(client, 'ready'), fixture.proxy.setMode('pass')]);

  for (const [code, options, handleOf] of [
    ['ERR_REDIS_DEADLINE', {}, briefly],
    ['ERR_REDIS_MAX_RETRIES', { maxRetriesPerRequest: 1 }, (client) => client]
  ])
    it(`with ${code} applies after the outage, and its error says that it may`, async () => {
      const client = await offlineClient(options);
      const error = await handleOf(client)
        .select(2)
        .catch((reason) => reason);
      await endOutage(client);
      await client.set('k', 'v');

      assert.deepEqual(await usedDatabases(), ['db2']);
      assert.deepEqual([error.code, error.executed], [code, 'maybe']);
      assert.match(error.message, /^SELECT may still take effect: .*(ECONNREFUSED|2 attempts failed)/);
      assert.doesNotMatch(inspect(error), /was not sent/);
    });

  it('with ERR_REDIS_AUTH applies once the login works, also beside a blocking command', async () => {
    const client = fixture.viaProxy({ username: 'late', password: 'secret', retryStrategy: () => 20 });
    const error = await client.select(2).catch((reason) => reason);
    const addUser = fixture.server.cli('ACL', 'SETUSER', 'late', 'on', '>secret', '~*', '+@all');
    await Promise.all([nextEvent(client, 'ready'), addUser]);
    await client.set('main', 'v');
    await Promise.all([client.blpop('none', 1), client.set('beside', 'v')]);

    assert.deepEqual(await usedDatabases(), ['db2']);
    assert.deepEqual([error.code, error.executed], ['ERR_REDIS_AUTH', 'maybe']);
  });

  it('applies to the writes that are queued behind it', async () => {
    const client = await offlineClient();
    const expired = [];
    const writes = [];
    for (const database of [1, 2, 1]) {
      expired.push(assert.rejects(briefly(client).select(database)));
      writes.push(client.incr('n'));
    }
    await Promise.all(expired);
    await endOutage(client);

    assert.deepEqual(await Promise.all(writes), [1, 1, 2]);
    assert.deepEqual(await usedDatabases(), ['db1', 'db2']);
  });

  it('in flight applies to a write that is retried on the next connection', async () => {
    const client = fixture.viaProxy();
    await client.ping();
    await fixture.proxy.setMode('swallow');
    const selected = briefly(client).select(2);
    const written = client.set('k', 'v');
    await assert.rejects(selected);

    fixture.proxy.dropConnections();
    await Promise.all([written, fixture.proxy.setMode('pass')]);
    assert.deepEqual(await usedDatabases(), ['db2']);
  });

  it('again and again does not fill the queue', async () => {
    const client = await offlineClient({ queueMaxCommands: 20 });
    for (let round = 0; round < 5; round++)
      await Promise.allSettled(Array.from({ length: 10 }, () => briefly(client).select(2)));

    await Promise.all([client.set('k', 'v'), endOutage(client)]);
    assert.deepEqual(await usedDatabases(), ['db2']);
  });

  it('has no effect if the server lacks its database', async () => {
    const client = await offlineClient();
    await Promise.allSettled([2, 99].map((database) => briefly(client).select(database)));

    await Promise.all([client.set('k', 'v'), endOutage(client)]);
    assert.deepEqual(await usedDatabases(), ['db2']);
  });
});
