'use strict';

const assert = require('node:assert/strict');
const { after, beforeEach, describe, it } = require('node:test');
const { setTimeout } = require('node:timers/promises');
const { Redis } = require('../..');
const { stateOf } = require('../../lib/client/handle');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { pollUntil } = require('../support/poll-until');
const { compareAll } = require('../support/side-by-side');
const { replaceConnections } = require('../support/replace-connections');
const { withClient } = require('../support/fixtures');

describe('WATCH as in ioredis', () => {
  const LARGE = 'x'.repeat(5e6);
  compareAll({
    'does not conflict with earlier writes that were not awaited': async (c) => {
      await c.ping();
      c.set('large', LARGE);
      c.set('k', 1);
      await c.watch('k');
      return c.multi().incr('k').exec();
    },
    'can be called with its transaction before the client has connected': async (_, context) => {
      const client = context.create();
      client.watch('k');
      const value = client.get('k');
      return [await client.multi().set('k', 'v').exec(), await value];
    },
    'keeps its transaction after earlier commands': async (c) => {
      await c.rpush('l', 'old');
      await c.watch('k');
      c.set('large', LARGE);
      c.del('l');
      await c.multi().rpush('l', 'new').exec();
      return c.lrange('l', 0, -1);
    },
    'adds nothing to an open inline transaction after a conflict': async (_, context) => {
      const client = context.create();
      await Promise.all([client.watch('k'), client.set('k', 'other')]);
      await Promise.all([client.multi().set('k', 'mine').exec(), client.multi({ pipeline: false })]);
      return client.exec();
    },
    'does not reorder other transactions and commands': async (_, context) => {
      const client = context.create();
      await client.watch('k');
      await Promise.all([
        client.multi().rpush('l', 1).exec(),
        client.watch('l'),
        client.multi().rpush('l', 2).exec(),
        client.rpush('l', 3)
      ]);
      return client.lrange('l', 0, -1);
    },
    'forgets a change at UNWATCH although the key was watched before': async (c, context) => {
      await c.watch('a');
      await c.watch('b');
      await c.unwatch();
      await c.watch('b');
      await context.server.cli('SET', 'b', 'theirs');
      await c.unwatch();
      await c.watch('a', 'b');
      return c.multi().set('a', 'mine').exec();
    },
    'is cleared by a transaction on other keys': async (_, context) => {
      const client = context.create();
      await client.watch('version');
      await client.multi().set('k', 'v').exec();
      // This client forgets the WATCH after three of its timeouts. ioredis has no `core`.
      await setTimeout(3 * (stateOf(client)?.core.watches.timeout ?? 0) + 10);
      await context.server.cli('SET', 'version', 2);
      return client.multi().incr('version').exec();
    },
    'protects a transaction if it was called during a blocking command': async (_, context) => {
      const client = context.create();
      const blocked = client.blpop('l', 0);
      await pollUntil(async () =>
        (await context.server.cli('INFO', 'clients')).includes('blocked_clients:1')
      );
      const watched = client.watch('k');
      await context.server.cli('RPUSH', 'l', 'v');
      await Promise.all([blocked, watched]);
      await context.server.cli('SET', 'k', 'theirs');
      return client.multi().set('k', 'mine').exec();
    }
  });
});

describe('WATCH', () => {
  let server;
  let client;
  let other;

  after(() => other.disconnect());
  withClient((own) => {
    ({ server, client } = own);
    other = client.duplicate();
  });
  beforeEach(() => server.cli('FLUSHALL'));

  /** Increments a key with optimistic locking. Returns null on a conflict. */
  async function addOne(key, between = async () => undefined) {
    await client.watch(key);
    const value = Number(await client.get(key));
    await between();
    return client
      .multi()
      .set(key, value + 1)
      .exec();
  }

  it('detects writes by other callers of the same client', async () => {
    const result = await addOne('k', () => client.incrby('k', 10));
    assert.equal(result, null);
    assert.equal(await client.get('k'), '10');
  });

  it('survives unrelated transactions, which are retried if it aborts them', async () => {
    await client.watch('a');
    await client.multi().rpush('l', 0).exec();
    await other.set('a', 'theirs');
    const replies = await Promise.all([
      client.multi().rpush('l', 1).exec(),
      client.watch('b'),
      client.multi().rpush('l', 2).exec()
    ]);
    await other.set('b', 'theirs');
    assert.equal(replies.includes(null), false);
    assert.equal(await client.multi().set('b', 'mine').exec(), null);
  });

  it('protects its transaction while an older WATCH of the same key meets another transaction', async () => {
    await client.watch('stock');
    await client.multi().rpush('orders', 1).exec();
    await other.set('stock', 5);
    await Promise.all([client.multi().incr('hits').exec(), client.watch('stock')]);
    await other.set('stock', 0);
    assert.equal(await client.multi().rpush('orders', 2).exec(), null);
  });

  it('keeps later commands behind a transaction that waits for the result of another', async () => {
    await client.watch('k');
    await Promise.all([
      client.multi().rpush('l', 1).exec(),
      client.multi().rpush('l', 2).exec(),
      client.multi().set('k', 'v').rpush('l', 3).exec(),
      client.rpush('l', 4)
    ]);
    assert.deepEqual(await client.lrange('l', 0, -1), ['1', '2', '3', '4']);
  });

  /** Watches `k`, and runs a transaction that has to wait while the server does not watch that key. */
  async function interruptWatch(t) {
    t.after(() => server.cli('CONFIG', 'SET', 'min-replicas-to-write', 0));
    await client.watch('k');
    await client.multi().set('first', 1).exec();
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', 1);
    await assert.rejects(client.withOptions({ deadline: 1 }).set('refused', 1));
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', 0);
    // The client sends one write at a time until the server accepts one, so the next WATCH follows late.
    assert.deepEqual(await client.multi().set('second', 1).exec(), [[null, 'OK']]);
  }

  it('that was interrupted for long does not abort an unrelated transaction', async (t) => {
    await interruptWatch(t);
    await other.set('k', 'theirs');
    assert.deepEqual(await client.multi().set('third', 1).exec(), [[null, 'OK']]);
  });

  it('aborts its transaction if another one had to wait while the key was not watched', async (t) => {
    await interruptWatch(t);
    const conflict = client.multi().set('k', 'mine').exec();
    // The server may still watch the key, and that must not abort the next transaction.
    const later = Promise.all([client.set('k', 'changed'), client.multi().set('third', 1).exec()]);
    assert.equal(await conflict, null);
    assert.deepEqual(await later, ['OK', [[null, 'OK']]]);
  });

  it('aborts its transaction after a large one, during which the server does not watch the key', async () => {
    await client.watch('k');
    await client.multi().set('first', 1).exec();
    await client.multi().set('large', 'x'.repeat(100_000)).exec();
    assert.equal(await client.multi().set('k', 'mine').exec(), null);
  });

  it('of one caller does not block the transactions of others', async () => {
    const meddled = addOne('a', () => other.incr('a'));
    const free = (async () => {
      while ((await addOne('b')) === null);
    })();
    assert.equal(await meddled, null);
    await free;
    assert.equal(await client.get('b'), '1');
  });

  it('protects all keys of concurrent WATCH commands', async () => {
    for (const meddled of ['a', 'b']) {
      await Promise.all([client.watch('a'), client.watch('b')]);
      await other.incr(meddled);
      assert.equal(await client.multi().set('c', 1).exec(), null, meddled);
    }
  });

  it('is cleared by the transaction', async () => {
    await client.watch('k');
    await client.multi().set('k', 1).exec();
    await other.incr('k');
    assert.deepEqual(await client.multi().incr('k').exec(), [[null, 3]]);
  });

  it('is cleared by UNWATCH', async () => {
    await client.watch('k');
    assert.equal(await client.unwatch(), 'OK');
    await other.incr('k');
    assert.deepEqual(await client.multi().incr('k').exec(), [[null, 2]]);
  });

  it('that is abandoned does not block other callers forever', async () => {
    await client.watch('k');
    for (let n = 0; n < 3; n++) while ((await addOne('k')) === null);

    assert.equal(await client.get('k'), '3');
  });

  it('loses no update if the round trips add up to more than a second', async (t) => {
    const line = await startProxy({ target: server });
    const far = client.duplicate({ port: line.port });
    t.after(() => {
      far.disconnect();
      return line.stop();
    });
    await far.ping();
    await line.setMode('delay', 150);
    const addOne = async () => {
      await far.watch('n');
      const n = Number((await far.get('n')) ?? (await far.get('start')) ?? (await far.get('default')));
      return far
        .multi()
        .set('n', n + 1)
        .exec();
    };
    assert.deepEqual(await Promise.all([addOne(), addOne()]), [[[null, 'OK']], null]);
  });

  it('aborts its transaction if its connection was lost', async () => {
    const watcher = client.duplicate({ connectionName: 'watcher' });
    await watcher.watch('k');
    await replaceConnections(server, 'watcher');
    assert.equal(await watcher.multi().set('k', 1).exec(), null);
    assert.equal(await client.get('k'), null);
    watcher.disconnect();
  });

  it('on a replica allows reads and rejects writes', async (t) => {
    const replica = await startRedis({ args: [`replicaof ${server.host} ${server.port}`] });
    const reader = new Redis({ host: replica.host, port: replica.port, role: 'slave' });
    t.after(() => {
      reader.disconnect();
      return replica.stop();
    });
    // The first synchronisation replaces all keys, the watched ones too.
    await pollUntil(async () => (await reader.role())[3] === 'connected');
    await reader.watch('k');
    assert.deepEqual(await reader.multi().get('k').exec(), [[null, null]]);
    await reader.watch('k');
    await assert.rejects(reader.multi().set('k', 1).exec(), { code: 'EXECABORT' });
  });

  it('works with Buffer replies', async () => {
    await client.watch('k');
    const [[, value]] = await client.multi().setBuffer('k', 'v').exec();
    assert.deepEqual(value, Buffer.from('OK'));
  });
});
