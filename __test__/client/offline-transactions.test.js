'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { coreOf } = require('../../lib/client/handle');
const { MIN_WATCH_TIMEOUT_MS } = require('../../lib/connection/durations');
const { withProxy } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const OFFLINE = { code: 'ERR_REDIS_OFFLINE' };

describe('a transaction without the offline queue', () => {
  const fixture = withProxy();

  async function connect(options) {
    const client = fixture.viaProxy({ enableOfflineQueue: false, ...options }).on('error', () => {});
    await nextEvent(client, 'ready');
    return client;
  }

  async function duringOutage(client, work) {
    await Promise.all([nextEvent(client, 'close'), fixture.proxy.setMode('refuse')]);
    await work();
    await Promise.all([nextEvent(client, 'ready'), fixture.proxy.setMode('pass')]);
  }

  it('includes the inline commands from an outage', async () => {
    const client = await connect();
    await client.multi({ pipeline: false });
    await client.rpush('list', 'a');
    await duringOutage(client, () => client.rpush('list', 'b').catch(() => {}));
    await client.exec();
    assert.deepEqual(await client.lrange('list', 0, -1), ['a', 'b']);
  });

  it('ends if its caller stops at the first error', async () => {
    const client = await connect();
    await client.multi({ pipeline: false });
    const finish = () => client.set('k', 'v').then(() => client.exec());
    await duringOutage(client, () => assert.rejects(finish, OFFLINE));
    assert.equal(await client.get('k'), null);
  });

  for (const [title, prepare, stored] of [
    ['conflicts if it is repeated without a new watch', () => {}, 'theirs'],
    ['conflicts if it is repeated after another one', (client) => client.multi().get('x').exec(), 'theirs'],
    ['conflicts if it is repeated after a watch of another key', (client) => client.watch('x'), 'theirs'],
    ['commits if it is repeated after watch()', (client) => client.watch('k'), 'ours'],
    ['commits if it is repeated after unwatch()', (client) => client.unwatch(), 'ours']
  ]) {
    it(title, async () => {
      const client = await connect();
      let attempt = 0;
      const write = () =>
        client
          .multi()
          .set('k', 'ours', 'EX', 1000 + attempt++)
          .exec();
      await client.watch('k');
      await duringOutage(client, async () => {
        await assert.rejects(write, OFFLINE);
        await assert.rejects(write, OFFLINE);
        await fixture.server.cli('SET', 'k', 'theirs');
      });

      assert.notEqual(await prepare(client), null);
      assert.equal((await write()) === null, stored === 'theirs');
      assert.equal(await client.get('k'), stored);
      assert.deepEqual(await write(), [[null, 'OK']]);
    });
  }

  for (const [how, call] of Object.entries({
    'unwatch()': (client) => client.unwatch(),
    transaction: (client) => client.multi().set('x', 1).exec(),
    'watch() and unwatch()': (client) => client.unwatch().catch(() => client.watch('k'))
  }))
    for (const isWatching of [true, false])
      it(`conflicts after the rejected ${how} of a caller ${isWatching ? 'with' : 'without'} a watch`, async () => {
        const client = await connect();
        await client.watch('k');
        if (isWatching) await client.watch('x');
        await duringOutage(client, async () => {
          await assert.rejects(call(client), OFFLINE);
          await fixture.server.cli('SET', 'k', 'theirs');
          await sleep(1.2 * MIN_WATCH_TIMEOUT_MS);
        });

        assert.equal(await client.multi().set('k', 'ours').exec(), null);
        assert.equal(await client.get('k'), 'theirs');
      });

  it('conflicts although the caller of a rejected one has watched the same key again', async () => {
    const client = await connect();
    const write = () => client.multi().set('k', 'ours').exec();
    await Promise.all([client.watch('k'), client.watch('k')]);
    await duringOutage(client, async () => {
      await assert.rejects(write, OFFLINE);
      await sleep(1.2 * MIN_WATCH_TIMEOUT_MS);
    });

    await client.watch('k');
    assert.equal(await write(), null);
  });

  it('conflicts after a rejected unwatch() of one caller and a new watch() of another', async () => {
    const client = await connect();
    await client.watch('k');
    await duringOutage(client, () => assert.rejects(client.unwatch(), OFFLINE));

    await client.watch('k');
    assert.equal(await client.multi().set('k', 'ours').exec(), null);
  });

  it('loses no update if another caller sends unwatch() after its rejected watch(), and tries again', async () => {
    const client = await connect();
    // A busy machine must not use up the time for which the first caller is protected.
    Object.defineProperty(coreOf(client).watches, 'timeout', { get: () => 60_000, set() {} });
    const read = () => client.watch('n').then(() => client.get('n'));
    const commit = async (value) =>
      Number(
        (await client
          .multi()
          .set('n', Number(value) + 1)
          .exec()) !== null
      );

    const outdated = await read();
    await duringOutage(client, async () => {
      await assert.rejects(read, OFFLINE);
      await assert.rejects(client.unwatch(), OFFLINE);
    });
    const other = commit(await read()).then((commits) => commits || read().then(commit));
    // No event marks a caller that waits. One that does not wait has committed within this time.
    await Promise.race([other, sleep(300)]);

    const commits = (await commit(outdated)) + (await other);
    assert.deepEqual([commits, await client.get('n')], [1, '1']);
  });

  it('conflicts after a full queue has rejected the unwatch() of another caller', async () => {
    const client = await connect({ enableOfflineQueue: true, queueMaxCommands: 10 });
    await client.watch('k');
    await duringOutage(client, async () => {
      for (let n = 0; n < 10; n++) client.ping();
      await assert.rejects(client.unwatch(), { code: 'ERR_REDIS_QUEUE_FULL' });
    });

    await pollUntil(() => client.ping().catch(() => false));
    assert.equal(await client.multi().set('k', 'ours').exec(), null);
  });

  for (const watchesAgain of [false, true])
    it(`on an unwatched key ${watchesAgain ? 'commits after a new watch' : 'conflicts if it is repeated'}`, async () => {
      const client = await connect();
      const write = (key) => client.multi().set(key, 'ours').exec();
      await client.watch('k');
      await duringOutage(client, () => assert.rejects(write('unwatched'), OFFLINE));

      if (watchesAgain) await client.watch('x').then(() => write('x'));
      assert.deepEqual(await write('unwatched'), watchesAgain ? [[null, 'OK']] : null);
    });

  it('conflicts only once, however many were rejected', async () => {
    const client = await connect();
    const writeAll = () => ['a', 'b', 'c'].map((key) => client.multi().set(key, 1).exec());
    await client.watch('a', 'b', 'c');
    await duringOutage(client, async () => {
      await Promise.allSettled(writeAll());
      await sleep(1.2 * MIN_WATCH_TIMEOUT_MS);
    });

    assert.deepEqual(await Promise.all(writeAll()), [null, [[null, 'OK']], [[null, 'OK']]]);
  });

  it('commits on the key of a rejected one a few seconds after any other transaction', async () => {
    const client = await connect();
    const write = (key) => client.multi().set(key, 'ours').exec();
    await client.watch('k');
    await duringOutage(client, () => assert.rejects(write('k'), OFFLINE));
    await write('x');
    await sleep(3.5 * MIN_WATCH_TIMEOUT_MS);
    assert.deepEqual(await write('k'), [[null, 'OK']]);
  });
});
