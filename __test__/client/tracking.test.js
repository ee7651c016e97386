// test: quick
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { clientFor, sentinelsFor, withProxy } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const CHANNEL = '__redis__:invalidate';

/** The FLUSHALL after each test invalidates `null`, which means all keys. */
const firstOf = (keys) => (keys === null ? '*' : keys[0]);

/**
 * Creates a local cache as the manual describes it. With RESP2, a second client receives the invalidations.
 * @param {() => any} connect
 * @param {string[]} [mode] options of CLIENT TRACKING
 */
async function cacheOf(connect, mode = []) {
  const reader = connect();
  const listener = reader.options.protocol === 3 ? reader : connect();
  const values = new Map();
  const errors = [];
  const drop = (keys) => (keys ? [keys].flat().map((key) => values.delete(key)) : values.clear());
  listener.on('message', (_, key) => drop(key)).on('push', (_, keys) => drop(keys));
  for (const client of new Set([reader, listener]))
    client.on('close', () => values.clear()).on('error', (error) => error.command && errors.push(error));
  const redirect = listener === reader ? [] : ['REDIRECT', await listener.client('ID')];
  if (listener !== reader) await listener.subscribe(CHANNEL);
  await reader.client('TRACKING', 'ON', ...redirect, ...mode);
  const load = async (key) => values.set(key, await reader.get(key));
  const isDropped = (key) => pollUntil(async () => !values.has(key));
  return { reader, listener, values, errors, load, isDropped };
}

describe('client tracking', () => {
  const place = withProxy();
  const direct = (options) => place.create({ port: place.server.port, ...options });
  const change = (key) => place.server.cli('INCR', key);

  it('reports FLUSHALL as an empty message, as in ioredis', async () => {
    const { listener } = await cacheOf(direct);
    const calls = ['message', 'messageBuffer'].map(
      (event) => new Promise((resolve) => listener.once(event, (_, keys) => resolve(keys)))
    );
    await place.server.cli('FLUSHALL');
    assert.deepEqual(await Promise.all(calls), ['', null]);
  });

  it('gives a RESP2 client without REDIRECT no invalidation after a reconnection, as Redis does', async () => {
    const client = place.viaProxy().on('error', () => {});
    await client.client('TRACKING', 'ON');
    const channels = [];
    client.on('message', (channel) => channels.push(channel));

    await Promise.all([nextEvent(client, 'close'), place.proxy.setMode('refuse')]);
    await Promise.all([client.get('key'), place.proxy.setMode('pass')]);
    await client.subscribe('news');
    await place.server.cli('PUBLISH', 'news', 'text');
    await pollUntil(() => channels.includes('news'));
    assert.deepEqual(channels, ['news']);
  });

  it('applies CLIENT CACHING to the next command of the application, although probes come between', async () => {
    const reads = {
      command: (client, key) => client.get(key),
      pipeline: (client, key) => client.pipeline().get(key).get('other').exec(),
      transaction: (client, key) => client.multi().get(key).exec(),
      script: (client, key) => client.read(key)
    };
    const scripts = { read: { lua: "return redis.call('get', KEYS[1])", numberOfKeys: 1 } };
    const check = async (options, [name, read]) => {
      const { reader, listener } = await cacheOf(() => direct({ scripts, ...options }), ['OPTIN']);
      const key = `${name}:${JSON.stringify(options)}`;
      await reader.client('CACHING', 'YES');
      // An idle client checks the role of its server after half a second.
      await sleep(600);
      await read(reader, key);
      await reader.get('other');
      const invalidated = new Promise((resolve) => {
        listener.on('message', (_, one) => resolve(one)).on('push', (_, keys) => resolve(firstOf(keys)));
      });
      await change('other');
      await change(key);
      assert.equal(await invalidated, key);
    };
    const clients = [{}, { heartbeatInterval: 50, protocol: 3 }];
    await Promise.all(
      clients.flatMap((options) => Object.entries(reads).map((read) => check(options, read)))
    );
  });

  for (const protocol of [2, 3]) {
    it(`invalidates a value that was read before tracking was restored, in RESP${protocol}`, async () => {
      const { reader, load, isDropped, errors } = await cacheOf(() => place.viaProxy({ protocol }));
      await Promise.all([nextEvent(reader, 'close'), place.proxy.setMode('refuse')]);
      await Promise.all([load('k'), place.proxy.setMode('pass')]);
      await change('k');
      await isDropped('k');
      assert.deepEqual(errors, []);
    });
  }

  for (const mode of [[], ['BCAST', 'PREFIX', 'k']]) {
    it(`invalidates a value that was read while the listener was away, with [${mode}]`, async () => {
      const clients = [direct(), place.viaProxy()];
      const { listener, load, isDropped, errors } = await cacheOf(() => clients.shift(), mode);
      await Promise.all([nextEvent(listener, 'close'), place.proxy.setMode('refuse')]);
      await load('k');
      await change('k');
      await place.proxy.setMode('pass');
      await isDropped('k');
      await load('k');
      await change('k');
      await isDropped('k');
      assert.deepEqual(errors, []);
    });
  }

  it('is not turned off and on again while it is in effect, which would lose invalidations', async () => {
    const client = direct({ protocol: 3 });
    await client.config('RESETSTAT');
    await client.client('TRACKING', 'ON');
    assert.match(await client.info('commandstats'), /^cmdstat_client(\|tracking)?:calls=1,/m);
  });

  it('is restored if the listener loses a new connection before it has subscribed again', async () => {
    const clients = [direct(), place.viaProxy({ maxRetriesPerRequest: 0 })];
    const { listener, load, isDropped } = await cacheOf(() => clients.shift());

    const failed = new Promise((resolve) => listener.on('error', (error) => error.command && resolve()));
    listener.once('connect', () => place.proxy.setMode('refuse'));
    place.proxy.dropConnections();
    await failed;

    await load('k');
    await change('k');
    await place.proxy.setMode('pass');
    await isDropped('k');

    await load('k');
    await change('k');
    await isDropped('k');
  });

  it('waits for the listener if the tracked client reconnects first', async () => {
    const clients = [direct(), place.viaProxy()];
    const { reader, listener, load, isDropped, errors } = await cacheOf(() => clients.shift());
    await Promise.all([nextEvent(listener, 'close'), place.proxy.setMode('refuse')]);
    await Promise.all([nextEvent(reader, 'ready'), reader.disconnect(true)]);

    await load('k');
    await change('k');
    assert.deepEqual(errors, []);
    await place.proxy.setMode('pass');
    await isDropped('k');
  });

  it('accepts CLIENT CACHING before tracking is restored', async () => {
    const { reader, load, isDropped } = await cacheOf(() => place.viaProxy({ protocol: 3 }), ['OPTIN']);
    await assert.rejects(reader.client('CACHING', 'NO'), /OPTOUT/);
    await Promise.all([nextEvent(reader, 'close'), place.proxy.setMode('refuse')]);
    const [reply] = await Promise.all([reader.client('CACHING', 'YES'), place.proxy.setMode('pass')]);
    assert.equal(reply, 'OK');
    await load('k');
    await change('k');
    await isDropped('k');
  });

  it('may be turned on again after a reconnection, as with ioredis', async () => {
    const mode = ['BCAST', 'PREFIX', 'k'];
    const { reader, load, isDropped } = await cacheOf(() => place.viaProxy({ protocol: 3 }), mode);
    const reconnected = nextEvent(reader, 'close').then(() => nextEvent(reader, 'ready'));
    place.proxy.dropConnections();
    await reconnected;
    assert.equal(await reader.client('TRACKING', 'ON', ...mode), 'OK');
    await load('k');
    await change('k');
    await isDropped('k');
  });

  describe('after several commands', () => {
    const prefix = (...names) => ['ON', 'BCAST', ...names.flatMap((name) => ['PREFIX', name])];
    const KEYS = ['a', 'b', 'c'];
    /** Each program has the commands of an application, and the keys that are tracked after them. */
    const PROGRAMS = [
      [[prefix('a'), prefix('b')], 'ab'],
      [[prefix('a', 'b'), prefix('c')], 'abc'],
      [[prefix('a'), prefix()], 'abc'],
      [[prefix('a'), ['OFF'], prefix('b')], 'b'],
      [[prefix('a'), ['OFF']], ''],
      [[prefix('a'), ['ON', 'OPTIN']], 'a'],
      [[prefix('a'), prefix('ab', 'c'), prefix('b')], 'ab'],
      [[prefix('a'), prefix('a', 'b')], 'a'],
      [[prefix('a'), ['SOMETIMES'], ['OFF', 'NOW']], 'a'],
      [[['ON', 'PREFIX', 'a']], '']
    ];
    const SENDERS = {
      async 'one by one'(client, commands) {
        const replies = [];
        for (const args of commands)
          replies.push(await client.client('TRACKING', ...args).catch(() => 'error'));
        return replies;
      },
      async 'in a pipeline'(client, commands) {
        const results = await client.pipeline(commands.map((args) => ['client', 'TRACKING', ...args])).exec();
        return results.map(([error, reply]) => (error ? 'error' : reply));
      }
    };

    /** Loses the connection, and resolves to the result of `onReady`, which is called at `ready`. */
    async function reconnect(client, onReady = () => {}) {
      const id = await client.client('ID');
      const ready = new Promise((resolve) => client.once('ready', () => resolve(onReady())));
      await place.server.cli('CLIENT', 'KILL', 'ID', id);
      return ready;
    }

    /** Changes all keys, and returns those that are invalidated. */
    async function trackedKeys(reader, listener = reader) {
      const keys = new Set();
      listener.on('message', (_, key) => keys.add(key)).on('push', (_, all) => keys.add(firstOf(all)));
      await reader.ping();
      for (const key of KEYS) await change(key);
      await listener.ping();
      return [...keys].sort().join('');
    }

    for (const [way, send] of Object.entries(SENDERS)) {
      it(`restores what the server has accepted ${way}`, async () => {
        for (const [commands, tracked] of PROGRAMS) {
          const client = direct({ protocol: 3 }).on('error', assert.fail);
          await send(client, commands);
          assert.equal(await trackedKeys(client), tracked, `before: ${commands}`);
          await reconnect(client);
          assert.equal(await trackedKeys(client), tracked, `after: ${commands}`);
        }
      });

      it(`accepts the same commands at each ready, ${way}`, async () => {
        for (const [commands, tracked] of PROGRAMS) {
          const client = direct({ protocol: 3 }).on('error', assert.fail);
          const replies = await send(client, commands);
          for (const time of ['first', 'second']) {
            assert.deepEqual(await reconnect(client, () => send(client, commands)), replies, `${commands}`);
            assert.equal(await trackedKeys(client), tracked, `${time}: ${commands}`);
          }
        }
      });
    }

    it('keeps the other prefixes if one is sent again, even in a rejected command', async () => {
      for (const again of [prefix('a'), [...prefix('a'), 'REDIRECT', 2 ** 40], [...prefix('a'), 'WRONG']]) {
        const client = direct({ protocol: 3 }).on('error', assert.fail);
        await client.client('TRACKING', ...prefix('a', 'b'));
        await reconnect(client, () => client.client('TRACKING', ...again).catch(() => {}));
        assert.equal(await trackedKeys(client), 'ab', `${again}`);
      }
    });

    it('restores all prefixes for the latest listener', async () => {
      const { reader, listener: former } = await cacheOf(direct, ['BCAST', 'PREFIX', 'a']);
      const listener = place.viaProxy();
      const id = await listener.client('ID');
      await listener.subscribe(CHANNEL);
      await reader.client('TRACKING', ...prefix('b'), 'REDIRECT', id);
      former.disconnect();
      const reconnected = nextEvent(listener, 'close').then(() => nextEvent(listener, 'ready'));
      place.proxy.dropConnections();
      await reconnected;
      await listener.ping();
      assert.equal(await trackedKeys(reader, listener), 'ab');
    });
  });

  it('leaves no stale value after a planned failover, which other clients do not report as close', async (t) => {
    const deployment = await sentinelsFor(t, { replicas: 1 });
    const connect = (options) => clientFor(t, deployment, options).client;
    const caches = await Promise.all([cacheOf(connect), cacheOf(() => connect({ protocol: 3 }))]);
    const [writer, subscriber, former, foreignListener] = [connect(), connect(), connect(), connect()];
    await Promise.all([subscriber.subscribe('news'), foreignListener.subscribe(CHANNEL), writer.set('k', 1)]);
    for (const state of ['ON', 'OFF']) await former.client('TRACKING', state);
    const others = { writer, subscriber, former, foreignListener };
    const closed = [];
    for (const [name, client] of Object.entries(others)) client.on('close', () => closed.push(name));
    for (const { load } of caches) await load('k');
    const clients = [
      ...Object.values(others),
      ...caches.flatMap(({ reader, listener }) => [reader, listener])
    ];
    await Promise.all([...clients.map((client) => nextEvent(client, 'ready')), deployment.failover()]);
    assert.deepEqual(closed, ['foreignListener']);
    for (const { values, load, isDropped, errors } of caches) {
      assert.equal(values.size, 0);
      await load('k');
      await writer.incr('k');
      await isDropped('k');
      assert.deepEqual(errors, []);
    }
  });
});
