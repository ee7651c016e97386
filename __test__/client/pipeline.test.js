'use strict';

const assert = require('node:assert/strict');
const { afterEach, describe, it } = require('node:test');
const { withClient } = require('../support/one-server');

describe('a batch', () => {
  let client;
  withClient((own) => {
    client = own.client;
  });
  afterEach(() => client.flushall());

  it('of a transaction is not entered by other commands', async () => {
    const results = await Promise.all([
      client.set('n', 0),
      ...Array.from({ length: 200 }, () => [
        client.multi().incr('n').incr('n').exec(),
        client.get('n')
      ]).flat()
    ]);
    const seen = results.filter((value) => typeof value === 'string' && value !== 'OK').map(Number);
    assert.equal(seen.length, 200);
    assert.ok(
      seen.every((n) => n % 2 === 0),
      `a GET came between two INCR: ${seen}`
    );
  });

  it('keeps the order of its own commands and of those around it', async () => {
    const first = client.rpush('l', 1);
    const batch = client.pipeline().rpush('l', 2).rpush('l', 3).exec();
    const last = client.rpush('l', 4);
    await Promise.all([first, batch, last]);
    assert.deepEqual(await client.lrange('l', 0, -1), ['1', '2', '3', '4']);
  });

  it('of 10,000 commands is answered as a whole', async () => {
    const batch = client.pipeline();
    for (let i = 0; i < 10_000; i++) batch.set(`key:${i}`, i);
    const results = await batch.exec();
    assert.equal(results.length, 10_000);
    assert.ok(results.every(([error, value]) => error === null && value === 'OK'));
    assert.equal(await client.dbsize(), 10_000);
  });

  it('of a transaction gives the error of a command to its callback', async () => {
    const error = await new Promise((resolve) => client.multi().set('k', 'v').incr('k', resolve).exec());
    assert.equal(error.command.name, 'incr');
  });

  it('takes names in capital letters', async () => {
    assert.deepEqual(await client.pipeline([['GET', 'k']]).exec(), [[null, null]]);
  });

  it('of a transaction whose connection is gone rejects all its commands within a pipeline', async () => {
    const closed = client.duplicate();
    await closed.ping();
    closed.disconnect();
    const results = await closed.pipeline().multi().set('k', 1).exec().get('k').exec();
    assert.deepEqual(
      results.map(([error]) => error.code),
      Array(4).fill('ERR_REDIS_CLOSED')
    );
  });
});
