// test: quick
'use strict';

const assert = require('node:assert/strict');
const { EventEmitter } = require('node:events');
const { after, afterEach, before, describe, it } = require('node:test');
const { Redis } = require('../..');
const { stateOf } = require('../../lib/client/handle');
const { freePort } = require('../../scripts/servers/free-ports');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');
const { clientGroup } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

const EVENTS = ['connecting', 'connect', 'ready', 'close', 'reconnecting', 'end', 'error'];

/**
 * Records the events of a client in order. Each event must see the matching status, and `close` the status
 * that follows.
 */
function record(client) {
  const seen = [];
  for (const event of EVENTS) {
    client.on(event, () => {
      seen.push(event);
      if (event === 'close') assert.match(client.status, /^(end|reconnecting)$/);
      else if (event !== 'error') assert.equal(client.status, event);
    });
  }
  return seen;
}

/** Returns true if `expected` is a subsequence of `seen`. */
function inOrder(seen, expected) {
  let at = 0;
  for (const event of seen) if (event === expected[at]) at++;
  return at === expected.length;
}

describe('the lifecycle of a client', () => {
  let server;
  const { create, disconnectAll } = clientGroup();
  afterEach(disconnectAll);

  const connected = (options) => create({ host: server.host, port: server.port, ...options });

  before(async () => {
    server = await startRedis();
  });
  after(() => server.stop());

  it('emits connecting, connect and ready', async () => {
    const client = connected();
    assert.equal(client.status, 'connecting');
    const seen = record(client);
    await nextEvent(client, 'ready');
    assert.deepEqual(seen, ['connecting', 'connect', 'ready']);
    assert.equal(client.status, 'ready');
  });

  it('quit() waits for a watched transaction that the server delays', async () => {
    const client = connected();
    const other = connected();
    await client.watch('watched');
    await other.client('PAUSE', 300, 'WRITE');
    const executed = client.multi().set('watched', 'by quit').exec();
    const quit = client.quit();
    assert.deepEqual(await executed, [[null, 'OK']]);
    assert.equal(await quit, 'OK');
    assert.equal(await other.get('watched'), 'by quit');
  });

  it('quit() waits for the queued commands if the queue is full', async () => {
    await server.cli('ACL', 'SETUSER', 'late', 'on', '>secret', '~*', '+@all');
    // The client connects only when all three commands have reached the queue.
    const password = () => pollUntil(async () => client.health().submitted === 3).then(() => 'secret');
    const client = connected({ queueMaxCommands: 2, username: 'late', password });
    const replies = [client.set('first', 1), client.set('second', 2), client.quit()];
    assert.deepEqual(await Promise.all(replies), ['OK', 'OK', 'OK']);
  });

  it('quit() waits for a blocking command with a timeout', async () => {
    const client = connected();
    const popped = client.blpop('nothing there', 0.2);
    assert.equal(await client.quit(), 'OK');
    assert.equal(await popped, null);
  });

  it('quit() rejects a blocking command without a timeout', async () => {
    const client = connected();
    const popped = client.blpop('nothing there', 0);
    popped.catch(() => {});
    assert.equal(await client.quit(), 'OK');
    await assert.rejects(popped, { code: 'ERR_REDIS_CLOSED' });
  });

  it('quit() does not take the heartbeats of a second connection for progress', {
    timeout: 30_000
  }, async () => {
    const client = connected({ heartbeatInterval: 100 });
    const blocked = assert.rejects(client.blpop('none', 0), { code: 'ERR_REDIS_CLOSED' });
    await client.set('beside', 1);
    assert.equal(await client.quit(), 'OK');
    await blocked;
  });

  it('quit() keeps reconnecting for queued commands, and emits ready', async () => {
    const own = await startRedis();
    const asked = new EventEmitter();
    const retryStrategy = () => {
      asked.emit('again');
      return 20;
    };
    const client = create({ host: own.host, port: own.port, retryStrategy });
    await client.ping();
    own.kill();
    await nextEvent(client, 'close');
    const waiting = client.set('k', 'late');
    await nextEvent(client, 'reconnecting');
    const quit = client.quit();
    const seen = record(client);
    await nextEvent(asked, 'again');
    await own.restart();
    assert.equal(await waiting, 'OK');
    assert.equal(await quit, 'OK');
    if (client.status !== 'end') await nextEvent(client, 'end');
    assert.deepEqual(seen, ['connect', 'ready', 'close', 'end']);
    await own.stop();
  });

  it('quit() accepts a callback, and rejects when it is called again', async () => {
    const client = connected();
    const reply = await new Promise((resolve) => client.quit((error, value) => resolve([error, value])));
    assert.deepEqual(reply, [null, 'OK']);
    await assert.rejects(client.quit(), { code: 'ERR_REDIS_CLOSED', message: 'Connection is closed.' });
  });

  for (const [title, leave] of Object.entries({
    'its method': (client) => client.quit(),
    "call('quit')": (client) => client.call('quit'),
    "call('QUIT')": (client) => client.call('QUIT'),
    'sendCommand()': async (client) => String(await client.sendCommand(new Redis.Command('quit', []))),
    'quitBuffer()': async (client) => String(await client.quitBuffer()),
    'a pipeline': async (client) => {
      const [[, set], [, quit], [error]] = await client.pipeline().set('k', 'v').quit().get('k').exec();
      assert.deepEqual([set, error.code], ['OK', 'ERR_REDIS_CLOSED']);
      return quit;
    }
  })) {
    it(`QUIT by ${title} ends with close and end`, async () => {
      const client = connected();
      await client.ping();
      const seen = record(client);
      const ended = nextEvent(client, 'end');
      assert.equal(await leave(client), 'OK');
      await ended;
      assert.deepEqual(seen, ['close', 'end']);
      await assert.rejects(client.call('quit'), { code: 'ERR_REDIS_CLOSED' });
    });
  }

  it('QUIT is rejected in a transaction', async () => {
    const client = connected();
    await assert.rejects(client.multi().set('k', 'v').quit().exec(), { code: 'ERR_REDIS_NOT_SUPPORTED' });
    assert.equal(await client.ping(), 'PONG');
  });

  for (const [title, close] of Object.entries({
    'disconnect()': (client) => client.disconnect(),
    'end(true)': (client) => client.end(true)
  })) {
    it(`${title} rejects pending and later commands`, async () => {
      const client = create({ port: await freePort(), lazyConnect: true });
      const waiting = client.get('k');
      const ended = nextEvent(client, 'end');
      close(client);
      await assert.rejects(waiting, { name: 'AbortError', code: 'ERR_REDIS_CLOSED', executed: 'no' });
      await ended;
      await assert.rejects(client.get('k'), { code: 'ERR_REDIS_CLOSED', message: 'Connection is closed.' });
      await assert.rejects(client.multi().get('k').exec(), { code: 'ERR_REDIS_CLOSED' });
      await assert.rejects(
        client
          .pipeline()
          .get('k')
          .exec()
          .then(([[error]]) => Promise.reject(error)),
        {
          code: 'ERR_REDIS_CLOSED'
        }
      );
    });
  }

  describe('lazyConnect', () => {
    it('connect() accepts a callback, and rejects if the client is already connected', async () => {
      const client = connected({ lazyConnect: true });
      assert.equal(await new Promise((resolve) => client.connect(resolve)), null);
      await assert.rejects(client.connect(), {
        code: 'ERR_REDIS_CONNECTING',
        message: 'Redis is already connecting/connected'
      });
    });

    it('connect() rejects with the cause if the first attempt fails, and the client keeps retrying', async () => {
      const port = await freePort();
      const client = create({ host: '127.0.0.1', port, lazyConnect: true });
      await assert.rejects(client.connect(), { name: 'ConnectionError', code: 'ECONNREFUSED' });
      assert.equal(client.status, 'reconnecting');
    });

    it('connect() rejects when disconnect() comes first', async () => {
      const client = connected({ lazyConnect: true });
      const connecting = client.connect();
      client.disconnect();
      await assert.rejects(connecting, { code: 'ERR_REDIS_CLOSED' });
    });
  });

  it('emits the reason for a lost connection, and the address of the next one', async () => {
    const own = await startRedis();
    const client = create(own.port, own.host);
    await client.ping();
    const seen = record(client);
    const lost = nextEvent(client, 'lost');
    own.kill();
    await Promise.all([lost, nextEvent(client, 'reconnecting')]);
    assert.equal(await lost, `${own.host}:${own.port}: closed by the server`);
    const [ready, node] = [nextEvent(client, 'ready'), nextEvent(client, 'node')];
    await own.restart();
    await ready;
    assert.equal(await node, `${own.host}:${own.port}`);
    const expected = ['close', 'error', 'reconnecting', 'connecting', 'connect', 'ready'];
    assert.ok(inOrder(seen, expected), seen.join());
    await own.stop();
  });

  it('emits reconnecting with a growing delay', async () => {
    const client = create({ port: await freePort(), reconnectDelay: 5, reconnectDelayMax: 15 });
    const delays = [];
    while (delays.length < 4) delays.push(await nextEvent(client, 'reconnecting'));
    assert.ok(
      delays.every((delay, i) => delay <= 15 && delay >= (delays[i - 1] ?? 1)),
      delays.join()
    );
    assert.ok(delays[3] > delays[0], delays.join());
  });

  it('withOptions() shares the connection but has its own deadline and retry', async () => {
    const client = connected();
    const view = client.withOptions({ deadline: 9000, retry: 'never' });
    assert.equal(await view.client('ID'), await client.client('ID'));
    const [own, shared] = [view, client].map(stateOf);
    assert.deepEqual([own.deadline, own.retry], [9000, 'never']);
    assert.deepEqual([shared.deadline, shared.retry], [15_000, 'idempotent']);
    assert.deepEqual(await view.multi().ping().exec(), [[null, 'PONG']]);
  });

  it('withOptions() shares the listeners of the client', async () => {
    const client = connected({ lazyConnect: true }).removeAllListeners();
    const view = client.withOptions({ deadline: 500 });
    const listener = () => {};
    assert.equal(view.on('error', listener), view);
    view.once('ready', listener).prependListener('close', listener);
    // `connect()` adds and removes its own listeners.
    await client.connect();
    assert.deepEqual(client.eventNames().sort(), ['close', 'error']);
    assert.deepEqual(view.listeners('error'), [listener]);
    assert.equal(view.off('error', listener).removeAllListeners('close'), view);
    assert.deepEqual(client.eventNames(), []);
    assert.deepEqual(Object.keys(view), []);
  });

  it('health() returns the state of the client', async () => {
    const client = connected();
    await client.ping();
    const health = client.health();
    assert.equal(health.state, 'ready');
    assert.equal(health.node, `${server.host}:${server.port}`);
    assert.deepEqual(health.sentinels, []);
    assert.deepEqual([health.inFlight, health.waiting, health.waitingBytes, health.oldest], [0, 0, 0, 0]);
    assert.ok(health.submitted >= 1 && health.answered >= 1);
  });

  it('health() is up to date in a ready listener', async () => {
    const client = connected();
    const states = [];
    client.on('ready', () => states.push(client.health().state));
    await nextEvent(client, 'ready');
    for (let i = 0; i < 30; i++) {
      const ready = nextEvent(client, 'ready');
      client.disconnect(true);
      await ready;
    }
    assert.deepEqual(new Set(states), new Set(['ready']));
  });

  it('health() counts queued commands while the server is down', async () => {
    const client = create({ port: await freePort(), reconnectDelay: 60_000, reconnectDelayMax: 60_000 });
    const waiting = client.set('k', 'v');
    waiting.catch(() => {});
    await nextEvent(client, 'reconnecting');
    const health = client.health();
    assert.equal(health.state, 'waiting');
    assert.equal(health.waiting, 1);
    assert.ok(health.waitingBytes > 0 && health.oldest >= 0);
  });
});
