// test: quick
'use strict';

// Auxiliary connections follow their client when it selects a database, closes or reopens.

const assert = require('node:assert/strict');
const { after, afterEach, before, beforeEach, describe, it } = require('node:test');
const { coreOf } = require('../../lib/client/handle');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { replaceConnections } = require('../support/replace-connections');
const { clientGroup } = require('../support/fixtures');

let server;
let client;
const clients = clientGroup();
const create = (options) => clients.create({ host: server.host, port: server.port, ...options });

before(async () => {
  server = await startRedis();
});
after(() => server.stop());
beforeEach(async () => {
  await server.cli('FLUSHALL');
  client = create();
});
afterEach(clients.disconnectAll);

/** Closes the client and opens it again. */
async function reopen() {
  const end = nextEvent(client, 'end');
  client.disconnect();
  await end;
  await client.connect();
}

/** Creates a list with the same key and a different element in two databases. */
async function fill() {
  for (const db of [0, 5]) {
    const writer = create({ db });
    await writer.rpush('list', `in ${db}`);
  }
}

describe('the database of a blocking command', () => {
  it('is that of a SELECT that was not awaited', async () => {
    await fill();
    await client.blpop('other', 0.01);
    client.select(5);
    assert.deepEqual(await client.blpop('list', 1), ['list', 'in 5']);
  });

  it('is that of a SELECT during an earlier blocking command', async () => {
    const blocked = client.blpop('other', 1);
    await pollUntil(async () => (await server.cli('INFO', 'clients')).includes('blocked_clients:1'));
    await client.select(5);
    await server.cli('RPUSH', 'other', 'item');
    assert.deepEqual(await blocked, ['other', 'item']);
    await fill();
    assert.deepEqual(await client.blpop('list', 1), ['list', 'in 5']);
  });

  it('is unchanged after a failed SELECT', async () => {
    await fill();
    await assert.rejects(client.select(99), { name: 'ReplyError' });
    assert.deepEqual(await client.blpop('list', 1), ['list', 'in 0']);
  });

  it('is still the selected one after disconnect() and connect()', async () => {
    await fill();
    await client.select(5);
    await reopen();
    assert.deepEqual(await client.lrange('list', 0, -1), ['in 5']);
    assert.deepEqual(await client.blpop('list', 1), ['list', 'in 5']);
  });
});

describe('a client after disconnect() and connect()', () => {
  it('restores its subscriptions', async () => {
    await client.subscribe('news');
    await client.psubscribe('n*');
    await reopen();
    await pollUntil(async () => Number(await server.cli('PUBSUB', 'NUMPAT')) === 1);
    const heard = nextEvent(client, 'message');
    await server.cli('PUBLISH', 'news', 'hello');
    assert.equal(await heard, 'news');
  });

  it('forgets earlier watches', async () => {
    await client.watch('k');
    await reopen();
    assert.equal(await client.unwatch(), 'OK');
    assert.equal(await client.watch('k'), 'OK');
    assert.equal(await client.get('k'), null);
    assert.deepEqual(await client.multi().set('k', 'v').exec(), [[null, 'OK']]);
  });
});

describe('after a client has ended', () => {
  it('a watched transaction is rejected like any other command', async () => {
    await client.watch('k');
    const end = nextEvent(client, 'end');
    client.disconnect();
    await end;
    await assert.rejects(client.multi().set('k', 'v').exec(), { code: 'ERR_REDIS_CLOSED' });
    await assert.rejects(client.get('k'), { code: 'ERR_REDIS_CLOSED' });
  });

  it('its connection rejects requests instead of leaving them pending', async () => {
    const { connection } = coreOf(client);
    const end = nextEvent(client, 'end');
    client.disconnect();
    await end;
    await assert.rejects(connection.request('get', ['get', 'k'], 0, 1000), { code: 'ERR_REDIS_CLOSED' });
  });
});

describe('enableOfflineQueue: false', () => {
  /** @type {Record<string, (c: any) => Promise<any>>} */
  const KINDS = {
    'plain commands': (c) => c.echo('x'),
    'blocking commands': (c) => c.blpop('none', 0.01),
    subscriptions: async (c) => [await c.subscribe('news'), await c.unsubscribe('news')],
    WAIT: (c) => c.wait(0, 10),
    'WATCH and its transaction': async (c) => [await c.watch('k'), await c.multi().get('k').exec()]
  };
  const EXPECTED = {
    'plain commands': 'x',
    'blocking commands': null,
    subscriptions: [1, 0],
    WAIT: 0,
    'WATCH and its transaction': ['OK', [[null, null]]]
  };
  for (const [kind, run] of Object.entries(KINDS)) {
    it(`does not affect ${kind} of a connected client`, async () => {
      const strict = create({ enableOfflineQueue: false, lazyConnect: true });
      await strict.connect();
      assert.deepEqual(await run(strict), EXPECTED[kind]);
    });

    it(`rejects ${kind} without a connection`, async () => {
      const strict = create({ enableOfflineQueue: false });
      await assert.rejects(run(strict), { code: 'ERR_REDIS_OFFLINE', executed: 'no' });
    });
  }
});

describe('waitReplicas', () => {
  it('applies to a watched transaction', async () => {
    const careful = create({ waitReplicas: 1, waitTimeout: 20 });
    await careful.watch('k');
    await assert.rejects(careful.multi().set('k', 'v').exec(), { code: 'ERR_REDIS_NOT_REPLICATED' });
  });

  it('does not apply to a read-only transaction', async () => {
    const careful = create({ waitReplicas: 1, waitTimeout: 20 });
    await server.cli('SET', 'k', 'old');
    assert.deepEqual(await careful.multi().get('k').exec(), [[null, 'old']]);
    await careful.watch('k');
    assert.deepEqual(await careful.multi().get('k').exec(), [[null, 'old']]);
  });

  it('reports a changed watched key as a conflict, and executes nothing', async () => {
    const careful = create({ waitReplicas: 1, waitTimeout: 20 });
    await careful.watch('k');
    await server.cli('SET', 'k', 'of another');
    assert.equal(await careful.multi().set('k', 'v').exec(), null);
    assert.equal(await server.cli('GET', 'k'), 'of another');
  });

  it('aborts a transaction whose WATCH was on a lost connection', async () => {
    const careful = create({ waitReplicas: 1, waitTimeout: 20, connectionName: 'careful' });
    await careful.watch('k');
    await replaceConnections(server, 'careful');
    assert.equal(await careful.multi().set('k', 'unwatched').exec(), null);
    assert.notEqual(await server.cli('GET', 'k'), 'unwatched');
  });

  it('retries a transaction that the server has rejected', async () => {
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', '1');
    const careful = create({ waitReplicas: 1, waitTimeout: 20 });
    const written = careful.multi().set('refused', 'v').incr('n').exec();
    written.catch(() => undefined);
    await pollUntil(async () => careful.stats().commands.refused > 0);
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', '0');
    await assert.rejects(written, { code: 'ERR_REDIS_NOT_REPLICATED', executed: 'yes' });
    assert.equal(await server.cli('GET', 'refused'), 'v');
  });
});
