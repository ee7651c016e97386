// test: quick
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { Redis } = require('../..');
const { withProxy } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

describe('a subscription that fails without a connection', () => {
  const place = withProxy();
  const connect = (options) =>
    place.viaProxy({ maxRetriesPerRequest: 1, reconnectDelay: 5, reconnectDelayMax: 20, ...options });
  /** Resolves when the client has reported this many failed commands. */
  const failures = (client, count) =>
    new Promise((resolve) =>
      client.on('error', ({ name }) => name !== 'ConnectionError' && --count === 0 && resolve())
    );
  const channels = async () => (await place.server.cli('PUBSUB', 'CHANNELS')).sort();

  /** Publishes until the client receives the message. */
  async function hears(client, channel, event = 'message', publish = 'PUBLISH') {
    const message = nextEvent(client, event);
    await pollUntil(async () => (await place.server.cli(publish, channel, 'hello')) > 0);
    await message;
  }

  for (const options of [
    {},
    { maxRetriesPerRequest: null, commandTimeout: 300 },
    { enableOfflineQueue: false },
    { queueMaxCommands: 0 },
    { protocol: 3 },
    { autoResubscribe: false },
    { lazyConnect: true }
  ]) {
    it(`is made later if nobody handles the rejection, with ${JSON.stringify(options)}`, async () => {
      await place.proxy.setMode('refuse');
      const client = connect(options);
      client.subscribe('news');
      client.psubscribe('sport.*');
      await failures(client, 2);
      await place.proxy.setMode('pass');
      await hears(client, 'news');
      await hears(client, 'sport.golf', 'pmessage');
    });
  }

  it('is made later for shard channels', async (t) => {
    const [known] = await place.server.cli('COMMAND', 'INFO', 'ssubscribe');
    if (!known) return t.skip('not applicable before Redis 7');
    await place.proxy.setMode('refuse');
    const client = connect();
    client.ssubscribe('news');
    await failures(client, 1);
    await place.proxy.setMode('pass');
    await hears(client, 'news', 'smessage', 'SPUBLISH');
  });

  it('is made later through an overridden sendCommand()', async (t) => {
    class Wrapped extends Redis {
      sendCommand(command) {
        return super.sendCommand(command);
      }
    }
    await place.proxy.setMode('refuse');
    const client = new Wrapped({ host: place.proxy.host, port: place.proxy.port, maxRetriesPerRequest: 0 });
    t.after(() => client.disconnect());
    client.subscribe('news');
    await failures(client, 1);
    await place.proxy.setMode('pass');
    await hears(client, 'news');
  });

  it('is made at connect() if the client has given up', async () => {
    await place.proxy.setMode('refuse');
    const client = connect({ retryStrategy: null });
    client.subscribe('news');
    await failures(client, 1);
    await place.proxy.setMode('pass');
    await client.connect();
    await hears(client, 'news');
  });

  it('joins the earlier subscriptions, and is restored like them', async () => {
    const client = connect();
    await client.subscribe('earlier');
    await Promise.all([nextEvent(client, 'close'), place.proxy.setMode('refuse')]);
    client.subscribe('later');
    await failures(client, 1);
    await place.proxy.setMode('pass');
    await hears(client, 'later');
    const restored = nextEvent(client, 'warning');
    place.proxy.dropConnections();
    await restored;
    await hears(client, 'later');
    await hears(client, 'earlier');
  });

  for (const options of [{}, { enableOfflineQueue: false }, { protocol: 3 }]) {
    it(`is not made if the caller has handled it or has unsubscribed, with ${JSON.stringify(options)}`, async () => {
      await pollUntil(async () => (await channels()).length === 0);
      await place.proxy.setMode('refuse');
      const client = connect(options);
      const ignore = () => {};
      client.subscribe('caught').catch(ignore);
      client.subscribe('called-back', ignore);
      client.subscribe('left-early', 'left-late', 'kept');
      client.unsubscribe('left-early').catch(ignore);
      client.psubscribe('all*');
      await failures(client, 2);
      await Promise.allSettled([client.unsubscribe('left-late'), client.punsubscribe()]);
      await place.proxy.setMode('pass');
      await hears(client, 'kept');
      assert.deepEqual(await channels(), ['kept']);
      assert.equal(await place.server.cli('PUBSUB', 'NUMPAT'), 0);
    });
  }

  it('is not repeated if the server rejects it', async () => {
    await place.server.cli('ACL', 'SETUSER', 'reader', 'on', '>pw', '+@all', '~*', 'resetchannels');
    await place.proxy.setMode('refuse');
    const client = connect({ username: 'reader', password: 'pw' });
    client.subscribe('closed');
    await failures(client, 1);
    await Promise.all([failures(client, 1), place.proxy.setMode('pass')]);
    await place.server.cli('ACL', 'SETUSER', 'reader', 'allchannels');
    const reconnected = nextEvent(client, 'close').then(() => nextEvent(client, 'ready'));
    place.proxy.dropConnections();
    await reconnected;
    assert.equal(await client.get('none'), null);
  });

  it('is repeated on the same connection if that has only been slow', async () => {
    const client = connect({ commandTimeout: 300 });
    await client.withOptions({ deadline: 10_000 }).ping();
    place.server.pause();
    client.subscribe('news');
    await failures(client, 1).finally(() => place.server.resume());
    await pollUntil(async () => client.mode === 'subscriber');
    await hears(client, 'news');
  });

  it('is ended if it has timed out, and the server rejects its repetition', async (t) => {
    const client = connect();
    await client.ping();
    const faults = [{ until: assert.rejects(client.withOptions({ deadline: 200 }).subscribe('late')) }];
    faults.push({ instead: ['no-such-command'] });
    place.proxy.faultFor = ([name]) => (name === 'subscribe' ? faults.shift() : undefined);
    t.after(() => {
      place.proxy.faultFor = undefined;
    });
    await nextEvent(client, 'error');
    assert.equal(await client.get('none'), null);
    assert.deepEqual(await place.server.cli('PUBSUB', 'NUMSUB', 'late'), ['late', 0]);
  });

  it('leaves subscriber mode if the last unsubscribe() has failed', async () => {
    const client = connect();
    await client.subscribe('news');
    await Promise.all([nextEvent(client, 'close'), place.proxy.setMode('refuse')]);
    await assert.rejects(client.unsubscribe('news'), { code: 'ERR_REDIS_MAX_RETRIES' });
    await Promise.all([nextEvent(client, 'ready'), place.proxy.setMode('pass')]);
    assert.equal(await client.get('none'), null);
  });
});
