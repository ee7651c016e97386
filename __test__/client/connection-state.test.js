'use strict';

// What the connections beside the shared one owe to the state of their client: its database, its end, its new beginning.

const assert = require('node:assert/strict');
const { after, afterEach, before, beforeEach, describe, it } = require('node:test');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { replaceConnections } = require('../support/replace-connections');
const { clientMaker } = require('../support/client-maker');

let server;
let client;
const clients = clientMaker();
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

/** Ends the client and opens it again. */
async function reopen() {
  const end = nextEvent(client, 'end');
  client.disconnect();
  await end;
  await client.connect();
}

/** The same list in two databases, with another element in each. */
async function fill() {
  for (const db of [0, 5]) {
    const writer = create({ db });
    await writer.rpush('list', `in ${db}`);
  }
}

describe('the database of a blocking command', () => {
  it('is the one that was chosen just before, without waiting', async () => {
    await fill();
    await client.blpop('other', 0.01);
    client.select(5);
    assert.deepEqual(await client.blpop('list', 1), ['list', 'in 5']);
  });

  it('is the present one, although its connection was in use when it was chosen', async () => {
    const blocked = client.blpop('other', 1);
    await pollUntil(async () => (await server.cli('INFO', 'clients')).includes('blocked_clients:1'));
    await client.select(5);
    await server.cli('RPUSH', 'other', 'item');
    assert.deepEqual(await blocked, ['other', 'item']);
    await fill();
    assert.deepEqual(await client.blpop('list', 1), ['list', 'in 5']);
  });

  it('is that of before, if the server does not know the one that was chosen', async () => {
    await fill();
    await assert.rejects(client.select(99), { name: 'ReplyError' });
    assert.deepEqual(await client.blpop('list', 1), ['list', 'in 0']);
  });

  it('is the chosen one, as that of all commands, after the client was opened again', async () => {
    await fill();
    await client.select(5);
    await reopen();
    assert.deepEqual(await client.lrange('list', 0, -1), ['in 5']);
    assert.deepEqual(await client.blpop('list', 1), ['list', 'in 5']);
  });
});

describe('a client that is opened again', () => {
  it('has the subscriptions of before', async () => {
    await client.subscribe('news');
    await client.psubscribe('n*');
    await reopen();
    await pollUntil(async () => Number(await server.cli('PUBSUB', 'NUMPAT')) === 1);
    const heard = nextEvent(client, 'message');
    await server.cli('PUBLISH', 'news', 'hello');
    assert.equal(await heard, 'news');
  });

  it('watches anew, and does not wait for what was watched before', async () => {
    await client.watch('k');
    await reopen();
    assert.equal(await client.unwatch(), 'OK');
    assert.equal(await client.watch('k'), 'OK');
    assert.equal(await client.get('k'), null);
    assert.deepEqual(await client.multi().set('k', 'v').exec(), [[null, 'OK']]);
  });
});

describe('after the end of a client', () => {
  it('a transaction under a WATCH is refused, as every command is', async () => {
    await client.watch('k');
    const end = nextEvent(client, 'end');
    client.disconnect();
    await end;
    await assert.rejects(client.multi().set('k', 'v').exec(), { code: 'ERR_REDIS_CLOSED' });
    await assert.rejects(client.get('k'), { code: 'ERR_REDIS_CLOSED' });
  });

  it('a connection takes nothing that it would never answer', async () => {
    const { connection } = client.core;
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
    it(`does not concern ${kind} of a connected client`, async () => {
      const strict = create({ enableOfflineQueue: false, lazyConnect: true });
      await strict.connect();
      assert.deepEqual(await run(strict), EXPECTED[kind]);
    });

    it(`refuses ${kind} without a connection`, async () => {
      const strict = create({ enableOfflineQueue: false });
      await assert.rejects(run(strict), { code: 'ERR_REDIS_OFFLINE', executed: 'no' });
    });
  }
});

describe('waitReplicas', () => {
  it('counts for a transaction under a WATCH, too', async () => {
    const careful = create({ waitReplicas: 1, waitTimeout: 20 });
    await careful.watch('k');
    await assert.rejects(careful.multi().set('k', 'v').exec(), { code: 'ERR_REDIS_NOT_REPLICATED' });
  });

  it('is not asked of a transaction that only reads', async () => {
    const careful = create({ waitReplicas: 1, waitTimeout: 20 });
    await server.cli('SET', 'k', 'old');
    assert.deepEqual(await careful.multi().get('k').exec(), [[null, 'old']]);
    await careful.watch('k');
    assert.deepEqual(await careful.multi().get('k').exec(), [[null, 'old']]);
  });

  it('a key that was watched and has changed is a conflict, and nothing was executed', async () => {
    const careful = create({ waitReplicas: 1, waitTimeout: 20 });
    await careful.watch('k');
    await server.cli('SET', 'k', 'of another');
    assert.equal(await careful.multi().set('k', 'v').exec(), null);
    assert.equal(await server.cli('GET', 'k'), 'of another');
  });

  it('a WATCH whose connection was lost fails its transaction', async () => {
    const careful = create({ waitReplicas: 1, waitTimeout: 20, connectionName: 'careful' });
    await careful.watch('k');
    await replaceConnections(server, 'careful');
    assert.equal(await careful.multi().set('k', 'unwatched').exec(), null);
    assert.notEqual(await server.cli('GET', 'k'), 'unwatched');
  });

  it('a transaction that was refused is sent again', async () => {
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
