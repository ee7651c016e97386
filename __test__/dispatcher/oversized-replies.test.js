// test: quick
'use strict';

// If a reply exceeds `client-output-buffer-limit normal`, Redis closes the connection and sends neither
// that reply nor those just before it.

const assert = require('node:assert/strict');
const { after, before, beforeEach, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientGroup, proxiesFor, redisFor } = require('../support/fixtures');

const { create, disconnectAll } = clientGroup();
let server;

before(async () => {
  server = await startRedis({
    args: ['client-output-buffer-limit normal 1mb 0 0'],
    users: ['modest on >secret ~* &* +@all -config']
  });
  await server.cli('RPUSH', 'big', ...Array.from({ length: 3 }, () => 'x'.repeat(1_000_000)));
  await server.cli('SET', 'small', 'value');
});
beforeEach(() => server.cli('CONFIG', 'RESETSTAT'));
after(async () => {
  disconnectAll();
  await server.stop();
});

const connect = (options) => create({ host: server.host, port: server.port, ...options });
const reads = (client, count) => Array.from({ length: count }, () => client.get('small'));
const timesAsked = async () => {
  const [, calls] = /cmdstat_lrange:calls=(\d+)/.exec(String(await server.cli('INFO', 'commandstats'))) ?? [];
  return Number(calls ?? 0);
};
const refused = (promise) =>
  assert.rejects(promise, ({ code, message, executed }) => {
    assert.equal(code, 'ERR_REDIS_NO_REPLY');
    assert.match(message, /^LRANGE .*client-output-buffer-limit normal/);
    return executed === 'maybe';
  });

describe('a reply beyond the output buffer limit of the server', () => {
  for (const protocol of [2, 3])
    it(`is requested at most twice, and only its command fails (RESP${protocol})`, async () => {
      const client = connect({ protocol });
      await client.del('n');
      await client.ping();
      const neighbours = reads(client, 5);
      const big = refused(client.lrange('big', 0, -1));
      neighbours.push(...reads(client, 5));
      const written = new Promise((resolve, reject) => {
        client.once('close', () => Promise.all([client.incr('n'), client.incr('n')]).then(resolve, reject));
      });
      await big;
      assert.deepEqual(new Set(await Promise.all(neighbours)), new Set(['value']));
      assert.deepEqual(await written, [1, 2], 'what comes meanwhile is not drawn into it');
      assert.ok((await timesAsked()) <= 2);
    });

  it('does not delay the next command', async () => {
    const client = connect({ heartbeatInterval: 600_000 });
    await client.ping();
    await refused(client.lrange('big', 0, -1));
    assert.equal(await client.withOptions({ deadline: 4000 }).get('small'), 'value');
  });

  it('is identified among a thousand other commands', async () => {
    const client = connect();
    await client.ping();
    const before = reads(client, 500);
    const big = refused(client.lrange('big', 0, -1));
    const all = await Promise.all([...before, ...reads(client, 500)]);
    assert.deepEqual(new Set(all), new Set(['value']));
    await big;
    assert.ok((await timesAsked()) <= 3);
  });

  it('fails only its own command if the ACL denies CONFIG GET', async () => {
    const client = connect({ username: 'modest', password: 'secret' });
    await client.ping();
    const neighbours = [client.get('small'), client.get('small')];
    await refused(client.lrange('big', 0, -1));
    assert.deepEqual(await Promise.all(neighbours), ['value', 'value']);
  });
});

it('no read is rejected if a server without a limit repeatedly closes connections', {
  timeout: 60_000
}, async (t) => {
  const place = await redisFor(t);
  const [proxy] = (await proxiesFor(t, [place])).proxies;
  await place.cli('SET', 'small', 'value');
  await proxy.setMode('delay', 10);
  const client = create({ host: proxy.host, port: proxy.port });
  let closed = 0;
  client.on('close', () => closed++);
  const reader = async () => {
    while (closed < 20) assert.equal(await client.get('small'), 'value');
  };
  const readers = Promise.all([reader(), reader(), reader()]);
  for (let kills = 1; closed < 20; kills++) {
    await place.cli('CLIENT', 'KILL', 'TYPE', 'normal');
    await Promise.race([readers, sleep(5 * (closed % 12))]);
    // The client gives up a command that is lost ten times, so the readers must get their replies before that.
    if (kills % 8 === 0) await Promise.race([readers, client.get('small')]);
  }
  await readers;
});

it('replies that exceed maxmemory-clients together are all received', async (t) => {
  const tight = await startRedis();
  t.after(() => tight.stop());
  if (!(await tight.cli('CONFIG', 'SET', 'maxmemory-clients', '8mb').catch(() => false)))
    return t.skip('not applicable before Redis 7');
  await tight.cli('SET', 'audio', 'x'.repeat(500_000));
  const client = connect({ port: tight.port });
  const replies = await Promise.all(Array.from({ length: 60 }, () => client.get('audio')));
  assert.ok(replies.every(({ length }) => length === 500_000));
});

it('a command beyond client-query-buffer-limit fails, and does not block the client', async (t) => {
  const tight = await startRedis({ args: ['client-query-buffer-limit 1mb'] });
  t.after(() => tight.stop());
  const client = connect({ port: tight.port, commandDeadline: 30_000, reconnectDelayMax: 50 });
  await client.ping();
  // The server closes the connection before the socket has taken the whole command.
  await assert.rejects(client.set('audio', Buffer.alloc(40_000_000)), { code: 'ERR_REDIS_MAYBE_EXECUTED' });
  assert.equal(await client.get('audio'), null);
});
