// test: quick
'use strict';

// A healthy server may keep one client waiting while it serves others, and the network may be slow.
// As in ioredis, a slow command completes on its original connection.

const assert = require('node:assert/strict');
const net = require('node:net');
const { after, before, beforeEach, describe, it } = require('node:test');
const { startRedis } = require('../../scripts/servers/redis-server');
const { setTimeout: sleep } = require('node:timers/promises');
const { clientFor } = require('../support/fixtures');
const { allowDebug } = require('../support/busy-server');
const { runChild } = require('../support/child');
const { pollUntil } = require('../support/poll-until');
const { mockServerFor } = require('../support/mock-server');

let server;
before(async () => {
  server = await startRedis({ users: ['modest on >secret ~* &* +@all -client'], args: await allowDebug() });
});
beforeEach(() => server.cli('FLUSHALL'));
after(() => server.stop());

/**
 * Starts a proxy to the server that counts connections.
 * @param {import('node:test').TestContext} t
 * @param {(chunk: Buffer, nth: number, client: net.Socket, upstream: net.Socket) => void} toServer
 */
async function countingProxy(t, toServer) {
  let made = 0;
  const { port } = await mockServerFor(t, {
    onConnect(client) {
      const nth = ++made;
      const upstream = net.connect(server.port, server.host).on('error', () => undefined);
      client
        .on('data', (chunk) => toServer(chunk, nth, client, upstream))
        .on('close', () => upstream.destroy());
      upstream.on('data', (chunk) => client.write(chunk)).on('close', () => client.destroy());
    }
  });
  return { port, made: () => made };
}

/** @param {import('node:test').TestContext} t */
function open(t, options) {
  const { client, errors: problems } = clientFor(t, { host: '127.0.0.1', port: server.port, ...options });
  client.on('warning', (warning) => problems.push(warning));
  return { client, problems };
}

describe('a silent connection', () => {
  it('executes a postponed write once, and delivers its reply', async (t) => {
    const { client, problems } = open(t);
    const id = await client.client('ID');
    await server.cli('CLIENT', 'PAUSE', '2500', 'WRITE');
    const writes = [client.incr('n'), client.rpush('l', 'a', 'b'), client.incr('n')];
    assert.deepEqual(await Promise.all(writes), [1, 2, 2]);
    assert.equal(await client.client('ID'), id);
    assert.deepEqual(problems, []);
  });

  it('executes a postponed write once if the ACL denies CLIENT', async (t) => {
    const { client, problems } = open(t, { username: 'modest', password: 'secret' });
    await client.ping();
    await server.cli('CLIENT', 'PAUSE', '2500', 'WRITE');
    assert.equal(await client.incr('n'), 1);
    assert.deepEqual(
      problems.filter(({ code }) => code !== 'REDIS_NODE_SILENT' && code !== 'REDIS_COMMAND_UNAVAILABLE'),
      []
    );
  });

  it('gets no further non-idempotent writes, so that they survive a crash of the server', async (t) => {
    const own = await startRedis();
    t.after(() => own.stop());
    const { client } = open(t, { port: own.port, suspectAfter: 60_000 });
    await client.ping();
    own.pause();
    const first = assert.rejects(client.rpush('l', 'first'), { code: 'ERR_REDIS_MAYBE_EXECUTED' });
    // The test needs silence of more than two round trips, and a round trip counts as at most a second.
    await sleep(2_100);
    const later = [client.rpush('l', 'second'), client.rpush('l', 'third')];
    await new Promise(setImmediate);
    await own.restart();
    await first;
    assert.deepEqual(await Promise.all(later), [1, 2]);
  });

  it('still gets a held write when the process exits', async () => {
    const script = `
      const client = new Redis(options);
      client.ping().then(() => {
        client.call('DEBUG', 'SLEEP', 2.5);
        setTimeout(() => client.incr('n'), 100);
        setTimeout(() => process.exit(0), 110);
      });`;
    assert.equal((await runChild(script, { port: server.port })).code, 0);
    await pollUntil(async () => (await server.cli('GET', 'n')) === '1');
  });

  it('is kept while a large value is transferred over a slow network', async (t) => {
    const proxy = await countingProxy(t, (chunk, _nth, client, upstream) => {
      client.pause();
      upstream.write(chunk);
      setTimeout(() => client.resume(), chunk.length / 4_000);
    });
    const { client, problems } = open(t, { port: proxy.port });
    await client.ping();
    assert.equal(await client.set('audio', 'x'.repeat(10e6)), 'OK');
    assert.equal(proxy.made(), 1);
    assert.deepEqual(problems, []);
  });
});

it('is replaced if it is dead without a TCP reset', async (t) => {
  let forgotten = 0;
  const proxy = await countingProxy(t, (chunk, nth, _client, upstream) => {
    if (nth > forgotten) upstream.write(chunk);
  });
  const { client } = open(t, { port: proxy.port });
  await client.set('k', 'v');
  forgotten = 1;
  assert.equal(await client.get('k'), 'v');
});
