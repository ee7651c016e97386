// test: quick
'use strict';

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { afterEach, describe, it } = require('node:test');
const { Redis } = require('../..');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { uncaughtDuring } = require('../support/uncaught');
const { clientFor, clientGroup, sentinelsFor, withClient } = require('../support/fixtures');

/** Resolves to all arguments of the next event. */
const nextCall = (emitter, event) =>
  new Promise((resolve) => emitter.once(event, (...args) => resolve(args)));

/**
 * Blocks this process while the server confirms a subscription to `channel`, drops the subscriber, and
 * accepts its reconnection.
 */
function loseSubscriber({ connection }, channel) {
  const script = `
    const { askOnce } = require(${JSON.stringify(require.resolve('../../scripts/servers/resp-client'))});
    const ask = (...args) => askOnce(${JSON.stringify(connection)}, ...args);
    const until = async (check) => { while (!(await check())); };
    const connections = async () => (await ask('CLIENT', 'LIST')).split('\\n').length;
    (async () => {
      await until(async () => (await ask('PUBSUB', 'NUMSUB', '${channel}'))[1] === 1);
      const before = await connections();
      await ask('CLIENT', 'KILL', 'TYPE', 'pubsub');
      await until(async () => (await connections()) === before);
      // Allows time for the remaining commands of the handshake.
      for (let i = 0; i < 20; i++) await ask('PING');
    })();
  `;
  execFileSync(process.execPath, ['-e', script], { timeout: 10_000 });
}

/** Blocks this process while the server confirms a subscription to `channel` and is then killed. */
function killSubscribed({ connection, pid }, channel) {
  const script = `
    const { askOnce } = require(${JSON.stringify(require.resolve('../../scripts/servers/resp-client'))});
    const ask = (...args) => askOnce(${JSON.stringify(connection)}, ...args);
    (async () => {
      while ((await ask('PUBSUB', 'NUMSUB', '${channel}'))[1] !== 1);
      process.kill(${pid}, 'SIGKILL');
      while (await ask('PING').catch(() => false));
    })();
  `;
  execFileSync(process.execPath, ['-e', script], { timeout: 10_000 });
}

describe('subscriptions', () => {
  let server;
  let client;
  const { create, disconnectAll } = clientGroup();
  const connect = (options) => create({ host: server.host, port: server.port, ...options });
  withClient((own) => {
    ({ server, client } = own);
  });
  afterEach(disconnectAll);

  it('are rejected without a channel, or for a forbidden channel', async () => {
    await server.cli('ACL', 'SETUSER', 'reader', 'on', '>pw', '+@all', '~*', 'resetchannels', '&open*');
    const subscriber = connect({ username: 'reader', password: 'pw' });
    await assert.rejects(subscriber.subscribe(), /wrong number of arguments/);
    await assert.rejects(subscriber.subscribe('closed'), { name: 'ReplyError', code: 'NOPERM' });
    assert.equal(await subscriber.subscribe('open'), 1);
  });

  it('are restored after a lost connection, with a warning about the gap', async () => {
    const subscriber = connect();
    await subscriber.subscribe('a', 'b');
    await subscriber.psubscribe('p*');
    await subscriber.unsubscribe('b');
    const warned = nextEvent(subscriber, 'warning');
    await server.cli('CLIENT', 'KILL', 'TYPE', 'pubsub');
    const { code, message } = await warned;
    assert.equal(code, 'REDIS_MESSAGES_MISSED');
    assert.match(message, /2 of 2 subscriptions were restored/);
    assert.deepEqual((await client.pubsub('CHANNELS')).sort(), ['a']);
    const heard = [];
    for (const event of ['message', 'pmessage'])
      subscriber.on(event, (...args) => heard.push([event, ...args]));
    await client.publish('a', '1');
    await client.publish('b', '2');
    await client.publish('p', '3');
    await pollUntil(async () => heard.length >= 2);
    assert.deepEqual(heard, [
      ['message', 'a', '1'],
      ['pmessage', 'p*', 'p', '3']
    ]);
    assert.equal(await subscriber.subscribe('c'), 3);
  });

  it('wait while the server is down', async () => {
    const own = await startRedis();
    const subscriber = connect({ port: own.port });
    await subscriber.subscribe('a');
    own.kill();
    await own.exited;
    const late = subscriber.subscribe('b');
    const back = nextEvent(subscriber, 'warning');
    await own.restart();
    assert.equal(typeof (await late), 'number');
    await back;
    await pollUntil(async () => (await own.cli('PUBSUB', 'CHANNELS')).length === 2);
    await own.stop();
  });

  it('are restored if the connection is lost before their confirmation is delivered', async () => {
    const subscriber = connect();
    await subscriber.subscribe('early');
    const subscribed = subscriber.subscribe('busy');
    await new Promise((resolve) => setImmediate(resolve));
    const warned = nextEvent(subscriber, 'warning');
    loseSubscriber(server, 'busy');
    await subscribed;
    await warned;
    assert.deepEqual(await client.pubsub('NUMSUB', 'early', 'busy'), ['early', 1, 'busy', 1]);
  });

  it('are restored if the next connection is lost while they are being restored', async () => {
    const own = await startRedis();
    const subscriber = connect({ port: own.port });
    await subscriber.subscribe('early');
    // This runs after the subscriptions are resent. Their replies and the next disconnection then arrive in
    // one batch, and the next connection arrives later.
    subscriber.once('ready', () => setImmediate(() => killSubscribed(own, 'early')));
    await own.cli('CLIENT', 'KILL', 'TYPE', 'pubsub');
    await own.exited;
    const warned = nextEvent(subscriber, 'warning');
    await own.restart();
    assert.match((await warned).message, /1 of 1 subscriptions were restored/);
    assert.deepEqual(await own.cli('PUBSUB', 'NUMSUB', 'early'), ['early', 1]);
    await own.stop();
  });

  it('are not restored with autoResubscribe: false', async () => {
    const subscriber = connect({ autoResubscribe: false });
    await subscriber.subscribe('early');
    const subscribed = subscriber.subscribe('busy');
    await new Promise((resolve) => setImmediate(resolve));
    loseSubscriber(server, 'busy');
    await subscribed;
    await pollUntil(async () => subscriber.mode === 'normal');
    assert.deepEqual(await client.pubsub('NUMSUB', 'early', 'busy'), ['early', 0, 'busy', 0]);
    assert.equal(await subscriber.get('none'), null);
    assert.equal(await subscriber.unsubscribe(), 0);
  });

  for (const names of [['once'], []]) {
    it(`are ended by unsubscribe(${names}) before their confirmation`, async () => {
      const subscriber = connect();
      const subscribed = subscriber.subscribe('once');
      assert.equal(await subscriber.unsubscribe(...names), 0);
      assert.equal(await subscribed, 1);
      assert.deepEqual(await client.pubsub('NUMSUB', 'once'), ['once', 0]);
      assert.equal(subscriber.mode, 'normal');
      assert.equal(await subscriber.echo('x'), 'x');
      // A new subscription may start before the unsubscription is confirmed.
      const answers = [subscriber.subscribe('once'), subscriber.unsubscribe(), subscriber.subscribe('once')];
      assert.deepEqual(await Promise.all(answers), [1, 0, 1]);
      assert.equal(subscriber.mode, 'subscriber');
      assert.deepEqual(await client.pubsub('NUMSUB', 'once'), ['once', 1]);
    });
  }

  it('need no extra connection for unsubscribe() without subscriptions', async () => {
    const subscriber = connect();
    await subscriber.ping();
    const received = async () => (await server.cli('INFO', 'stats')).match(/connections_received:(\d+)/)[1];
    const before = await received();
    assert.deepEqual(await Promise.all([subscriber.unsubscribe(), subscriber.punsubscribe('p*')]), [0, 0]);
    for (let i = 0; i < 20; i++) await subscriber.ping();
    // The second query of the test uses its own connection.
    assert.equal((await received()) - before, 1);
  });

  it('do not count an earlier outage without subscriptions in the warning', async () => {
    const subscriber = connect();
    await subscriber.subscribe('a');
    await subscriber.unsubscribe('a');
    const id = await subscriber.client('ID');
    await Promise.all([nextEvent(subscriber, 'ready'), server.cli('CLIENT', 'KILL', 'ID', id)]);
    await subscriber.subscribe('b');
    const warned = nextEvent(subscriber, 'warning');
    const start = performance.now();
    await server.cli('CLIENT', 'KILL', 'TYPE', 'pubsub');
    const told = Number(/for (\d+) ms/.exec((await warned).message)[1]);
    assert.ok(told <= performance.now() - start + 1, `${told} ms`);
  });

  it('deliver later messages after a listener has thrown', async () => {
    const subscriber = connect();
    const seen = [];
    subscriber.on('message', (_, message) => {
      seen.push(message);
      if (message === '1') throw new Error('in a listener');
    });
    await subscriber.subscribe('a');
    const thrown = await uncaughtDuring(async () => {
      await client.pipeline().publish('a', '1').publish('a', '2').exec();
      await pollUntil(async () => seen.length === 2);
    });
    assert.deepEqual(thrown, ['in a listener']);
    assert.deepEqual(seen, ['1', '2']);
  });

  it('deliver small and large messages intact and in order', async () => {
    const subscriber = connect();
    await subscriber.subscribe('bulk');
    const sizes = Array.from({ length: 300 }, (_, i) => (i % 50 === 49 ? 300_000 : i));
    const seen = [];
    const all = new Promise((resolve) => {
      subscriber.on('message', (_, message) => seen.push(message.length) === sizes.length && resolve());
    });
    await Promise.all(sizes.map((size) => client.publish('bulk', 'x'.repeat(size))));
    await all;
    assert.deepEqual(seen, sizes);
  });
});

describe('a subscriber with Sentinels', () => {
  it('receives messages from the new master', async (t) => {
    const deployment = await sentinelsFor(t, { password: 'secret' });
    const { client: subscriber } = clientFor(t, deployment);
    await subscriber.subscribe('news');
    const heard = nextCall(subscriber, 'message');
    const back = nextEvent(subscriber, 'warning');
    await deployment.failover();
    const master = await deployment.waitForMasterChange(deployment.master.port);
    await back;
    await master.cli('PUBLISH', 'news', 'from the new master');
    assert.deepEqual(await heard, ['news', 'from the new master']);
  });
});

describe('monitor()', () => {
  it('resumes after a lost connection', async (t) => {
    const server = await startRedis();
    const client = new Redis({ host: server.host, port: server.port });
    const monitor = await client.monitor();
    t.after(async () => {
      monitor.disconnect();
      client.disconnect();
      await server.stop();
    });
    const again = nextEvent(monitor, 'monitoring');
    monitor.disconnect(true);
    await again;
    const line = new Promise((resolve) => {
      monitor.on('monitor', (...seen) => seen[1][0] === 'set' && resolve(seen));
    });
    await client.set('k', Buffer.from([0, 10, 0xff, 34, 92, 0xc3, 0xbc]));
    const [, args, source, database] = await line;
    assert.deepEqual([args, database], [['set', 'k', '\0\n\ufffd"\\ü'], '0']);
    assert.match(source, /^127\.0\.0\.1:\d+$/);
  });

  it('rejects and closes its connection if MONITOR is denied', async (t) => {
    const server = await startRedis({ users: ['limited on >pw ~* &* +@all -monitor'] });
    const client = new Redis({ host: server.host, port: server.port, username: 'limited', password: 'pw' });
    t.after(async () => {
      client.disconnect();
      await server.stop();
    });
    const connected = async () => (await server.cli('INFO', 'clients')).match(/connected_clients:(\d+)/)[1];
    await client.ping();
    const before = await connected();
    await assert.rejects(client.monitor(), { name: 'ReplyError', code: 'NOPERM' });
    await pollUntil(async () => Number(await connected()) <= Number(before));
    assert.equal(await client.echo('x'), 'x');
  });
});
