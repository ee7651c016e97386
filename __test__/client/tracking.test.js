'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { clientFor, clusterFor } = require('../chaos/test-kit');
const { behindProxy } = require('../support/behind-proxy');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const CHANNEL = '__redis__:invalidate';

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
  const place = behindProxy();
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
        listener.on('message', (_, one) => resolve(one)).on('push', (_, [one]) => resolve(one));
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

  it('leaves no stale value after a planned failover, which other clients do not report as close', async (t) => {
    const cluster = await clusterFor(t, { replicas: 1 });
    const connect = (options) => clientFor(t, cluster, options).client;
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
    await Promise.all([...clients.map((client) => nextEvent(client, 'ready')), cluster.failover()]);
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
