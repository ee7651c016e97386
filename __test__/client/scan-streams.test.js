// test: quick
'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { afterEach, describe, it } = require('node:test');
const { pipeline } = require('node:stream/promises');
const { Writable } = require('node:stream');
const { withClient } = require('../support/fixtures');

async function all(stream) {
  const elements = [];
  for await (const page of stream) elements.push(...page);
  return elements;
}

const KEYS = Object.fromEntries(Array.from({ length: 500 }, (_, i) => [`key:${i}`, i]));

const seed = async (c) => {
  await c.mset(KEYS);
  await c.hset('h', { a: 1, b: 2 });
  await c.sadd('s', ['a', 'b', 'c']);
  await c.zadd('z', 1, 'a', 2, 'b');
};

describe('a scan stream', () => {
  let server;
  let client;
  withClient((own) => {
    ({ server, client } = own);
  });
  afterEach(() => client.flushall());

  const scans = async () => {
    const stats = await server.cli('INFO', 'commandstats');
    return Number(/cmdstat_scan:calls=(\d+)/.exec(stats)?.[1] ?? 0);
  };

  it('respects backpressure', async () => {
    await seed(client);
    await server.cli('CONFIG', 'RESETSTAT');
    const stream = client.scanStream({ count: 1, highWaterMark: 3 });
    const iterator = stream[Symbol.asyncIterator]();
    await iterator.next();
    // If the stream had read ahead, its requests would have been executed before this PING.
    await client.ping();
    const asked = await scans();
    assert.ok(asked >= 1 && asked <= 5, `${asked} pages were read for one`);
    await iterator.return();
    assert.equal(stream.destroyed, true);
  });

  it('sends no more commands after it is destroyed', async () => {
    await seed(client);
    const stream = client.scanStream({ count: 1 });
    stream.resume();
    await once(stream, 'data');
    stream.destroy();
    await once(stream, 'close');
    await client.ping();
    const asked = await scans();
    await client.ping();
    assert.equal(await scans(), asked);
  });

  it('is destroyed by an error in the destination of a pipe', async () => {
    await seed(client);
    const stream = client.scanStream({ count: 1 });
    const broken = new Writable({
      objectMode: true,
      write: (_page, _encoding, done) => done(new Error('full'))
    });
    await assert.rejects(pipeline(stream, broken), /full/);
    assert.equal(stream.destroyed, true);
  });

  it('fails when the client is closed', async () => {
    const closed = client.duplicate();
    await closed.ping();
    closed.disconnect();
    await assert.rejects(all(closed.scanStream()), { code: 'ERR_REDIS_CLOSED' });
  });

  it('ignores an empty match or type, and a count of 0', async () => {
    await client.set('k', 'v');
    for (const options of [{ match: '' }, { type: '' }, { count: 0 }])
      assert.deepEqual(await all(client.scanStream(options)), ['k']);
  });

  it('ignores options that are null', async () => {
    await client.set('k', 'v');
    assert.deepEqual(await all(client.scanStream({ match: null, type: undefined })), ['k']);
  });
});
