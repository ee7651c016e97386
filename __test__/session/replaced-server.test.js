'use strict';

// Without Sentinels, the client warns if it reconnects to another process than the one that has acknowledged its writes.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { metricsText } = require('../../lib/metrics');
const { counterSamples } = require('../../lib/metrics/statsd/samples');
const { clientFor, proxiesFor, redisFor } = require('../support/fixtures');
const { SERVICES } = require('../support/managed-services');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { standIn } = require('../support/stand-in');
const { REFUSALS } = require('../support/write-refusals');

const WARNING = 'has restarted or was replaced: acknowledged writes are possibly lost';

/** `report()` returns the client's warnings of lost writes, followed by its count. */
function appFor(t, { host, port }, options) {
  const { client } = clientFor(t, { host, port, ...options });
  const warnings = [];
  client.on('warning', ({ code, message }) => {
    if (code === 'REDIS_WRITES_POSSIBLY_LOST') warnings.push(message.replace(`${host}:${port} `, ''));
  });
  async function report() {
    await client.get('k');
    await client.get('k');
    return [...warnings, client.stats().possiblyLostWrites];
  }
  return { client, report };
}

/** Starts two servers, and an address that leads to the first. */
async function twoServers(t) {
  const [first, second] = await Promise.all([redisFor(t), redisFor(t)]);
  const [address] = (await proxiesFor(t, [first])).proxies;
  async function leadTo(server, client) {
    const ready = nextEvent(client, 'ready');
    address.target = server;
    address.dropConnections();
    await ready;
  }
  return { first, second, address, leadTo };
}

describe('without Sentinels', { concurrency: true }, () => {
  it('each restart after a write is reported, but only by the client that has written', async (t) => {
    const server = await redisFor(t);
    const [writer, reader] = [appFor(t, server), appFor(t, server)];
    for (const writes of [2, 0, 1]) {
      for (let n = 0; n < writes; n++) await writer.client.set('k', n);
      await Promise.all([writer.report(), reader.report()]);
      await server.restart();
      await writer.report();
    }
    assert.deepEqual([await writer.report(), await reader.report()], [[WARNING, WARNING, 2], [0]]);
    assert.match(metricsText([writer.client]), /^redis_native_possibly_lost_writes_total\S* 2$/m);
    const sample = counterSamples(writer.client.stats()).find(
      ({ name }) => name === 'redis.possibly_lost.count'
    );
    assert.equal(sample.value, 2);
  });

  for (const [name, denied] of Object.entries(SERVICES)) {
    it(`another process is reported on a server like ${name}, but the same one is not`, async (t) => {
      const { first, second, address, leadTo } = await twoServers(t);
      const deny = (command) => (denied.test(command) ? { reply: '-ERR unknown command' } : undefined);
      const { client, report } = appFor(t, await standIn(t, address, deny));
      await client.set('k', 'v');
      await leadTo(first, client);
      assert.deepEqual(await report(), [0]);
      await leadTo(second, client);
      assert.deepEqual(await report(), [WARNING, 1]);
    });
  }

  it('writes beside a blocking command are reported once', async (t) => {
    const { second, address, leadTo } = await twoServers(t);
    const { client, report } = appFor(t, address);
    await client.ping();
    client.blpop('empty', 0).catch(() => {});
    await pollUntil(async () => /blocked_clients:1/.test(await client.info('clients')));
    await client.set('k', 'v');
    await leadTo(second, client);
    assert.deepEqual(await report(), [WARNING, 1]);
  });

  it('a write that only the new server has accepted is not reported', async (t) => {
    const { first, second, address, leadTo } = await twoServers(t);
    await first.cli('CONFIG', 'SET', 'min-replicas-to-write', 1);
    const { client, report } = appFor(t, address);
    const write = client.set('k', 'v');
    await pollUntil(() => client.health().refused > 0);
    await leadTo(second, client);
    await write;
    assert.deepEqual(await report(), [0]);
  });

  it('a script or a refused write on a replica is no write', async (t) => {
    const { first, second, address, leadTo } = await twoServers(t);
    await REFUSALS.READONLY(first);
    const { client, report } = appFor(t, address, { retry: 'never' });
    await client.eval('return redis.call("get", KEYS[1])', 1, 'k');
    await assert.rejects(client.set('k', 'v'), { code: 'READONLY' });
    await leadTo(second, client);
    assert.deepEqual(await report(), [0]);
  });

  it('a script of a client with readOnly is no write', async (t) => {
    const { second, address, leadTo } = await twoServers(t);
    const { client, report } = appFor(t, address, { readOnly: true });
    await client.eval('return redis.call("get", KEYS[1])', 1, 'k');
    await leadTo(second, client);
    assert.deepEqual(await report(), [0]);
  });
});
