// test: download:servers
'use strict';

// Redis 8.8 rejects SUBSCRIBE while its memory is full.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { RESUBSCRIBE_DELAY_MS } = require('../../lib/connection/durations');
const { clientFor, redisFor } = require('../support/fixtures');
const { namedServer } = require('../support/named-server');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const CHANNELS = Array.from({ length: 100 }, (_, i) => `channel-${i}`);

describe('a subscriber on Redis 8.8 with full memory', { concurrency: true }, async () => {
  const { binary, skip } = await namedServer('redis-8.8');

  async function setUp(t, options) {
    const server = await redisFor(t, { binary, users: ['user app on >old >new ~* &* +@all'] });
    const { client, errors } = clientFor(t, { host: server.host, port: server.port }, options);
    await client.subscribe(...CHANNELS);
    await server.cli('CONFIG', 'SET', 'maxmemory', 1);

    const rejections = async () =>
      Number(/errorstat_OOM:count=(\d+)/.exec(await server.cli('INFO', 'errorstats'))?.[1] ?? 0);
    const channels = async () => new Set(await server.cli('PUBSUB', 'CHANNELS'));
    const reconnect = () => server.cli('CLIENT', 'KILL', 'TYPE', 'pubsub');
    async function freeMemory() {
      await server.cli('CONFIG', 'SET', 'maxmemory', 0);
      await pollUntil(async () => (await channels()).size > 0, { timeout: 20_000 });
    }
    return { server, client, errors, rejections, channels, reconnect, freeMemory };
  }

  for (const protocol of [2, 3]) {
    it(`gets its channels back with one error and few retries, in RESP${protocol}`, { skip }, async (t) => {
      const { server, client, errors, rejections, channels, ...steps } = await setUp(t, { protocol });
      const start = performance.now();
      await steps.reconnect();
      await pollUntil(async () => (await rejections()) >= 4);
      await steps.freeMemory();

      assert.deepEqual(await channels(), new Set(CHANNELS));
      await Promise.all([nextEvent(client, 'message'), server.cli('PUBLISH', CHANNELS[0], 'hello')]);
      assert.ok((await rejections()) <= 2 + (performance.now() - start) / RESUBSCRIBE_DELAY_MS);
      assert.equal(errors.filter(({ code }) => code === 'OOM').length, 1);
    });
  }

  it('reports that a new login has ended its subscriptions, and gets them back', { skip }, async (t) => {
    let password = 'old';
    const login = { username: 'app', password: () => password, passwordRefreshInterval: 20 };
    const { errors, rejections, channels, freeMemory } = await setUp(t, login);
    password = 'new';
    await pollUntil(async () => (await rejections()) >= 3);
    await freeMemory();

    assert.deepEqual(await channels(), new Set(CHANNELS));
    assert.deepEqual(
      errors.map(({ code }) => code),
      ['OOM']
    );
  });

  it('gets no channel that it has left, or whose subscribe() was rejected', { skip }, async (t) => {
    const { client, rejections, channels, reconnect, freeMemory } = await setUp(t);
    await assert.rejects(client.subscribe('new'), { code: 'OOM' });
    await reconnect();
    await pollUntil(async () => (await rejections()) >= 2);
    await client.unsubscribe(CHANNELS[0]);
    await freeMemory();

    assert.deepEqual(await channels(), new Set(CHANNELS.slice(1)));
  });
});
