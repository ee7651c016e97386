// test: quick
'use strict';

// Without Sentinels, the address of a Service, a load balancer or a DNS name may lead to another master
// after a while. The connections to the old master, which is a replica or hangs by then, stay open.

const assert = require('node:assert/strict');
const { after, before, beforeEach, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { stateOf } = require('../../lib/client/handle');
const { IDEMPOTENT } = require('../../lib/commands/delivery');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientFor, clientGroup, proxiesFor, redisFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

/** Longer than the idle period after which a client checks the role of its server. */
const IDLE_MS = 600;

const { create, disconnectAll } = clientGroup();
let old;
let next;
let address;

before(async () => {
  [old, next] = await Promise.all([startRedis(), startRedis()]);
  address = await startProxy({ target: old });
});
beforeEach(async () => {
  address.target = old;
  for (const server of [old, next]) {
    await server.cli('REPLICAOF', 'NO', 'ONE');
    await server.cli('FLUSHALL');
  }
});
after(async () => {
  disconnectAll();
  await address.stop();
  await Promise.all([old.stop(), next.stop()]);
});

const connect = () => create({ host: address.host, port: address.port });
/** What it has stays as it is: its new master is nowhere. */
const demote = () => old.cli('REPLICAOF', '127.0.0.1', '1');

describe('when the master behind one address became a replica', () => {
  // Subscribers stay: a replica hears what is published on its master.
  it('readers and blocked clients continue on the next master as soon as the address leads there', async () => {
    const [reader, worker] = [connect(), connect()];
    await reader.set('k', 'old');
    const item = worker.blpop('queue', 0);
    await next.cli('SET', 'k', 'new');
    const before = address.accepted;
    await demote();
    await pollUntil(async () => address.accepted > before);
    assert.equal(await reader.get('k'), 'old', 'a replica is better than nothing');
    const moved = nextEvent(reader, 'warning');
    address.target = next;
    await pollUntil(async () => (await reader.get('k')) === 'new');
    assert.equal((await moved).code, 'REDIS_MASTER_MOVED');
    await next.cli('RPUSH', 'queue', 'item');
    assert.deepEqual(await item, ['queue', 'item']);
  });

  it('the first read after an idle period goes to the new master', async () => {
    const client = connect();
    await client.set('k', 'old');
    await next.cli('SET', 'k', 'new');
    await demote();
    address.target = next;
    await sleep(IDLE_MS);
    assert.equal(await client.get('k'), 'new');
  });

  it('reads succeed while a write is refused', async (t) => {
    const client = connect();
    t.after(() => client.disconnect());
    await client.set('k', 'v');
    await demote();
    const connections = address.accepted;
    const write = client.set('k', 'w').then(String, ({ message }) => message);
    for (let read = 0; read < 50; read++) assert.equal(await client.get('k'), 'v');
    assert.ok(address.accepted - connections <= 5, `${address.accepted - connections} new connections`);
    address.target = next;
    assert.match(await write, /^OK|^READONLY/);
  });
});

describe('when the master behind one address hangs', { concurrency: true }, () => {
  const TIMEOUT_MS = 200;

  /** Returns a client whose master hangs, and the proxy, which then leads to `successor`. */
  async function hungClient(t, open) {
    const [master, successor] = await Promise.all([redisFor(t), redisFor(t)]);
    await Promise.all([master.cli('SET', 'k', 'old'), successor.cli('SET', 'k', 'new')]);
    const [proxy] = (await proxiesFor(t, [master])).proxies;
    const client = open({ host: proxy.host, port: proxy.port });
    t.after(() => client.disconnect());
    await client.ping();
    master.pause();
    proxy.target = successor;
    return { client, master, successor, proxy };
  }

  /** Returns an array that collects the warnings of a move. */
  function movesOf(client) {
    const moves = [];
    client.on('warning', (warning) => warning.code === 'REDIS_MASTER_MOVED' && moves.push(warning));
    return moves;
  }

  /** The second check begins only after the first has left the connection in place. */
  function twoChecks(proxy) {
    const before = proxy.accepted;
    return pollUntil(() => proxy.accepted >= before + 2);
  }

  it('a client with socketTimeout continues on the next master, and repeats no unsafe write', async (t) => {
    const { client, successor } = await hungClient(t, (at) => create({ ...at, socketTimeout: TIMEOUT_MS }));
    const warnings = [];
    client.on('warning', ({ code }) => warnings.push(code));

    const [write, read] = [client.incr('n'), client.get('k')];
    await assert.rejects(write, { code: 'ERR_REDIS_MAYBE_EXECUTED', message: /leads to another server/ });
    assert.deepEqual([await read, await successor.cli('GET', 'n')], ['new', null]);
    await pollUntil(() => warnings.includes('REDIS_MASTER_MOVED'));
  });

  for (const blocked of ['main', 'auxiliary']) {
    it(`a blocked ${blocked} connection follows the other one to the next master`, async (t) => {
      const [master, successor] = await Promise.all([redisFor(t), redisFor(t)]);
      const [proxy] = (await proxiesFor(t, [master])).proxies;
      const { client } = clientFor(t, { host: proxy.host, port: proxy.port, socketTimeout: TIMEOUT_MS });
      const moves = movesOf(client);
      // A blocking command prefers an auxiliary connection that is idle.
      if (blocked === 'auxiliary')
        await Promise.all([client.blpop('jobs', 0), client.rpush('jobs', 'first')]);
      const popped = client.blpop('jobs', 0).catch(() => client.blpop('jobs', 0));
      await pollUntil(async () => /blocked_clients:1/.test(await client.info('clients')));

      master.pause();
      proxy.target = successor;
      await client.get('k');
      await client.rpush('jobs', 'job');
      await pollUntil(async () => (await successor.cli('LLEN', 'jobs')) === 0);
      assert.deepEqual(await popped, ['jobs', 'job']);
      assert.equal(moves.length, 1);
    });
  }

  it('each move is reported once, although two connections wait for a reply', async (t) => {
    const masters = await Promise.all([redisFor(t), redisFor(t), redisFor(t)]);
    await Promise.all(masters.map((master, i) => master.cli('SET', 'k', String(i))));
    const [proxy] = (await proxiesFor(t, [masters[0]])).proxies;
    const { client } = clientFor(t, { host: proxy.host, port: proxy.port, socketTimeout: TIMEOUT_MS });
    const moves = movesOf(client);
    await client.ping();
    // The public API keeps one of the connections blocked, and a blocked connection notices no silence.
    const { router } = stateOf(client).core;
    await router.runAlone(async (aux) => {
      const readOnBoth = () =>
        Promise.all([client.get('k'), aux.request('get', ['get', 'k'], IDEMPOTENT, 30_000)]);
      await readOnBoth();
      for (const next of [1, 2]) {
        masters[next - 1].pause();
        proxy.target = masters[next];
        assert.deepEqual(await readOnBoth(), [`${next}`, `${next}`]);
        await pollUntil(() => moves.length >= next);
        await readOnBoth();
        assert.equal(moves.length, next);
      }
    });
  });

  it('a duplicate inherits socketTimeout, and waits for it although suspectAfter is shorter', async (t) => {
    const open = (at) =>
      create({ ...at, socketTimeout: 1000, lazyConnect: true }).duplicate({ suspectAfter: 50 });
    const { client } = await hungClient(t, open);
    const start = performance.now();
    assert.equal(await client.get('k'), 'new');
    assert.ok(performance.now() - start > 900);
  });

  for (const [name, open] of Object.entries({
    'a client without socketTimeout': (at) => create({ ...at, suspectAfter: TIMEOUT_MS }),
    'a duplicate that turns socketTimeout off': (at) =>
      create({ ...at, socketTimeout: TIMEOUT_MS, lazyConnect: true }).duplicate({ socketTimeout: 0 })
  })) {
    it(`${name} waits for the old master`, async (t) => {
      const { client, master, proxy } = await hungClient(t, open);
      const read = client.get('k');
      await twoChecks(proxy);
      master.resume();
      assert.equal(await read, 'old');
    });
  }

  it('a client with socketTimeout does not leave for a replica', async (t) => {
    const open = (at) => create({ ...at, socketTimeout: TIMEOUT_MS });
    const { client, master, successor, proxy } = await hungClient(t, open);
    await successor.cli('REPLICAOF', master.host, master.port);
    const read = client.get('k');
    await twoChecks(proxy);
    master.resume();
    assert.equal(await read, 'old');
  });

  it('a client with socketTimeout waits for a server that only pauses its writes', async (t) => {
    const { host, port } = await redisFor(t);
    const { client } = clientFor(t, { host, port, socketTimeout: TIMEOUT_MS });
    const id = await client.client('ID');
    await client.client('PAUSE', 5 * TIMEOUT_MS, 'WRITE');
    assert.deepEqual([await client.incr('n'), await client.client('ID')], [1, id]);
  });
});
