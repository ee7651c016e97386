// test: quick
'use strict';

// UNWATCH names no key. The keys that stay watched for that reason are limited, and their callers stay protected.

const assert = require('node:assert/strict');
const { afterEach, beforeEach, describe, it } = require('node:test');
const { stateOf } = require('../../lib/client/handle');
const { withClient } = require('../support/fixtures');

describe('after an UNWATCH that could belong to several callers', () => {
  let other;
  let client;
  let keyCount = 0;
  withClient((own) => {
    other = own.client;
  });
  beforeEach(async () => {
    client = other.duplicate();
    await client.watch('first');
    await client.watch('second');
    await client.unwatch();
  });
  afterEach(() => client.disconnect());

  const OK = [[null, 'OK']];
  const write = (key) => client.multi().set(key, 'mine').exec();
  const watchNew = () => client.watch(`key:${keyCount++}`);
  const giveUp = () => watchNew().then(() => client.unwatch());
  async function repeat(times, caller = giveUp) {
    for (let n = 0; n < times; n++) await caller();
  }

  const CALLERS = {
    'watch one key': giveUp,
    'watch two keys in turn': () => watchNew().then(giveUp),
    overlap: () => Promise.all([giveUp(), giveUp(), giveUp()])
  };
  for (const [how, caller] of Object.entries(CALLERS))
    it(`the traffic does not grow with callers that ${how} and give up`, async () => {
      const traffic = async () => {
        await other.config('RESETSTAT');
        await repeat(100, caller);
        return Number(/total_net_input_bytes:(\d+)/.exec(await other.info('stats'))[1]);
      };
      const [before, after] = [await traffic(), await traffic()];
      assert.ok(after < 1.5 * before, `${before} bytes, and then ${after}`);
    });

  for (const earlier of [0, 5])
    for (const later of [3, 30])
      it(`a change aborts the transaction of a caller between ${earlier} and ${later} others`, async () => {
        await repeat(earlier);
        await client.watch('slow');
        await repeat(later);
        await write('elsewhere');
        await client.ping();
        await other.set('slow', 'theirs');
        assert.equal(await write('slow'), null);
        assert.deepEqual(await write('slow'), OK);
      });

  it('a change aborts the transaction of a caller who takes longer than the timeout', async () => {
    await repeat(5);
    await client.watch('slow');
    await repeat(30, async () => {
      await watchNew();
      stateOf(client).core.watches.timeout = 0;
      await client.unwatch();
    });
    await other.set('slow', 'theirs');
    assert.equal(await write('slow'), null);
  });

  for (const key of ['first', 'never watched'])
    it(`a transaction on the key "${key}" commits after many callers`, async () => {
      await repeat(50);
      assert.deepEqual(await write(key), OK);
    });

  it('the last of many simultaneous callers commits', async () => {
    await repeat(5);
    await Promise.all([client.watch('last'), ...Array.from({ length: 100 }, giveUp)]);
    assert.deepEqual(await write('last'), OK);
  });

  it('a slow caller commits at the second attempt, at the latest', async () => {
    const attempt = async () => {
      await repeat(5, CALLERS.overlap);
      await client.watch('slow');
      await repeat(30, CALLERS.overlap);
      return write('slow');
    };
    assert.deepEqual((await attempt()) ?? (await attempt()), OK);
  });
});
