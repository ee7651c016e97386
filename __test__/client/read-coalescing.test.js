// test: quick
'use strict';

// Consecutive reads of the same kind in a pipeline share one request. This must be invisible to the caller.

const assert = require('node:assert/strict');
const { beforeEach, describe, it } = require('node:test');
const { Redis } = require('../..');
const { clientFor, withClient } = require('../support/fixtures');
const { mockServerFor } = require('../support/mock-server');

describe('reads in a pipeline', () => {
  let server;
  let client;
  withClient((own) => {
    ({ server, client } = own);
  });
  beforeEach(() => client.flushall());

  it('see the writes between them, in order', async () => {
    const batch = client.pipeline().get('n').get('n').incr('n').get('n').get('n').incr('n').get('n');
    assert.deepEqual(
      (await batch.exec()).map(([, value]) => value),
      [null, null, 1, '1', '1', 2, '2']
    );
  });

  it('each have their own error', async () => {
    await client.rpush('list', 'a');
    await client.set('text', 'v');
    const results = await client.pipeline().get('text').get('list').get('text').exec();
    assert.deepEqual(
      results.map(([error, value]) => [error?.code, error?.command, value]),
      [
        [undefined, undefined, 'v'],
        ['WRONGTYPE', { name: 'get' }, undefined],
        [undefined, undefined, 'v']
      ]
    );
  });

  it('return objects, strings or Buffers in groups of any size', async () => {
    const batch = client.pipeline();
    const count = 1000;
    for (let i = 0; i < count; i++) await client.hset(`h:${i}`, { i });
    for (let i = 0; i < count; i++) batch.hgetall(`h:${i}`);
    for (let i = 0; i < count; i++) batch.hgetBuffer(`h:${i}`, 'i');
    const results = await batch.exec();
    assert.deepEqual(
      results.map(([error, value]) => [error, Buffer.isBuffer(value) ? String(value) : value.i]),
      Array.from({ length: 2 * count }, (_, i) => [null, String(i % count)])
    );
  });

  it('each call their callback', async () => {
    await client.mset({ a: 1, b: 2 });
    const heard = [];
    const note = (_error, value) => heard.push(value);
    await client.pipeline().get('a', note).get('b', note).exec();
    await new Promise(setImmediate);
    assert.deepEqual(heard, ['1', '2']);
  });

  it('are all rejected when the client is closed', async () => {
    const closed = new Redis(server.port);
    await closed.quit();
    const results = await closed.pipeline().get('a').get('b').strlen('c').exec();
    assert.deepEqual(
      results.map(([error]) => error.code),
      Array(3).fill('ERR_REDIS_CLOSED')
    );
  });
});

describe('reads in a pipeline on a loading server', () => {
  it('are all retried if one is rejected', async (t) => {
    // The server rejects the second GET with LOADING.
    let gets = 0;
    const { host, port } = await mockServerFor(t, {
      onCommand: () => (++gets === 2 ? '-LOADING Redis is loading the dataset in memory\r\n' : `:${gets}\r\n`)
    });
    const { client } = clientFor(t, { host, port });
    assert.deepEqual(await client.pipeline().get('K1').get('K2').get('K3').exec(), [
      [null, 4],
      [null, 5],
      [null, 6]
    ]);
  });
});
