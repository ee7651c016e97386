'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { withProxy } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');

const OFFLINE = { code: 'ERR_REDIS_OFFLINE' };

describe('a transaction without the offline queue', () => {
  const fixture = withProxy();

  async function connect() {
    const client = fixture.viaProxy({ enableOfflineQueue: false }).on('error', () => {});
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
    ['conflicts if it is repeated after another one', (client) => client.multi().get('k').exec(), 'theirs'],
    ['commits if it is repeated after watch()', (client) => client.watch('k'), 'ours'],
    ['commits if it is repeated after unwatch()', (client) => client.unwatch(), 'ours']
  ]) {
    it(title, async () => {
      const client = await connect();
      const write = () => client.multi().set('k', 'ours').exec();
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
});
