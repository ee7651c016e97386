// test: quick
'use strict';

// UNWATCH names no key, so keys can stay watched after it. Their number is limited, and that aborts no transaction.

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

  /** Has the effect of a caller who gives up several seconds later. */
  async function giveUpLater() {
    await watchNew();
    stateOf(client).core.watches.timeout = 0;
    await client.unwatch();
    await giveUp();
  }

  const CALLERS = {
    'watch one key': giveUp,
    'watch two keys in turn': () => watchNew().then(giveUp),
    overlap: () => Promise.all([giveUp(), giveUp(), giveUp()])
  };
  for (const [how, caller] of Object.entries(CALLERS)) {
    it(`callers that ${how} and give up leave no lasting traffic`, async () => {
      await repeat(150, caller);
      await giveUpLater();
      await other.config('RESETSTAT');
      await giveUp();
      const bytes = Number(/total_net_input_bytes:(\d+)/.exec(await other.info('stats'))[1]);
      assert.ok(bytes < 1000, `${bytes} bytes`);
    });

    for (const isOld of [false, true])
      for (const watches of [false, true])
        it(`a transaction ${watches ? 'with' : 'without'} WATCH commits ${isOld ? 'long ' : ''}after callers that ${how}`, async () => {
          await repeat(5, caller);
          const key = `key:${keyCount - 1}`;
          await repeat(40, caller);
          if (isOld) await giveUpLater();
          if (watches) await client.watch(key);
          assert.deepEqual(await write(key), OK);
        });
  }

  for (const isOld of [false, true])
    for (const isChanged of [false, true])
      it(`a ${isOld ? 'very ' : ''}slow caller among many others ${isChanged ? 'notices a change' : 'commits'}`, async () => {
        await repeat(40);
        await client.watch('slow', ...Array.from({ length: 50 }, (_, n) => `slow:${n}`));
        await repeat(40, CALLERS.overlap);
        if (isOld) await giveUpLater();
        await client.ping();
        if (isChanged) await other.set('slow', 'theirs');
        assert.deepEqual(await write('slow'), isChanged ? null : OK);
      });

  it('a caller notices a change although the UNWATCH of another has directly followed its WATCH', async () => {
    await repeat(5);
    await client.watch('slow');
    await client.unwatch();
    await Promise.all(Array.from({ length: 100 }, giveUp));
    await client.ping();
    await other.set('slow', 'theirs');
    assert.equal(await write('slow'), null);
  });
});
