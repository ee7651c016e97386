// test: quick
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { AbortError, CommandError, MaxRetriesPerRequestError } = require('../..');
const { clientFor, sentinelsFor, withProxy } = require('../support/fixtures');
const { freePort } = require('../../scripts/servers/free-ports');
const { nextEvent } = require('../support/next-event');

describe('without a connection', () => {
  const place = withProxy();
  const create = place.viaProxy;

  it('retryStrategy receives the number of failures since the last connection', async () => {
    await place.proxy.setMode('refuse');
    const client = create({ retryStrategy: (times) => times });
    const answer = client.incr('n');
    while ((await nextEvent(client, 'reconnecting')) < 4);
    await place.proxy.setMode('pass');
    assert.equal(await answer, 1);
    place.proxy.dropConnections();
    assert.equal(await nextEvent(client, 'reconnecting'), 1);
  });

  it('maxRetriesPerRequest also applies as a string', async () => {
    await place.proxy.setMode('refuse');
    await assert.rejects(create({ maxRetriesPerRequest: '3' }).get('k'), MaxRetriesPerRequestError);
  });

  it('a retryStrategy that returns no number ends the client', async () => {
    for (const answer of [null, undefined, 'soon']) {
      await place.proxy.setMode('refuse');
      const client = create({ retryStrategy: () => answer });
      const seen = [];
      for (const event of ['connect', 'close', 'reconnecting', 'end'])
        client.on(event, () => seen.push(event));
      const waiting = client.get('k').catch((error) => error);
      await nextEvent(client, 'end');
      assert.deepEqual(seen, ['close', 'end']);
      assert.equal(client.status, 'end');
      const error = await waiting;
      assert.ok(error instanceof AbortError && error instanceof CommandError);
      assert.deepEqual(
        [error.name, error.code, error.message],
        ['AbortError', 'ERR_REDIS_CLOSED', 'Connection is closed.']
      );
    }
  });

  it('a retryStrategy that returns NaN does not end the client', async () => {
    const client = create({ retryStrategy: (times) => Math.min(times * Number('unset'), 2000) });
    await client.ping();
    place.proxy.dropConnections();
    await nextEvent(client, 'close');
    assert.equal(await client.ping(), 'PONG');
  });

  it('retryStrategy: null ends the client when its connection is lost', async () => {
    const client = create({ retryStrategy: null });
    await client.ping();
    const ended = nextEvent(client, 'end');
    place.proxy.dropConnections();
    await ended;
    await assert.rejects(client.ping(), { code: 'ERR_REDIS_CLOSED' });
    await client.connect();
    assert.equal(await client.ping(), 'PONG');
  });

  it('an exception from retryStrategy is emitted, and the client keeps retrying', async () => {
    await place.proxy.setMode('refuse');
    const client = create({
      retryStrategy: () => {
        throw new Error('of the strategy');
      }
    });
    const told = new Promise((resolve) => {
      client.on('error', (error) => error.message === 'of the strategy' && resolve(undefined));
    });
    await told;
    await place.proxy.setMode('pass');
    assert.equal(await client.ping(), 'PONG');
  });

  it('queued commands are rejected after maxRetriesPerRequest failed attempts', async () => {
    await place.proxy.setMode('refuse');
    const client = create({ maxRetriesPerRequest: 1, reconnectDelay: 1 });
    const error = await client.get('k').catch((e) => e);
    assert.ok(error instanceof MaxRetriesPerRequestError && error instanceof AbortError);
    assert.deepEqual(
      [error.name, error.code, error.executed, error.command],
      ['MaxRetriesPerRequestError', 'ERR_REDIS_MAX_RETRIES', 'no', { name: 'get' }]
    );
    assert.match(error.message, /\d attempts failed/);
    // The client keeps reconnecting.
    await place.proxy.setMode('pass');
    await nextEvent(client, 'ready');
    assert.equal(await client.get('k'), null);
  });

  it('maxRetriesPerRequest: 0 retries no command', async () => {
    const client = create({ maxRetriesPerRequest: 0 });
    await client.set('k', 'v');
    await place.proxy.setMode('swallow');
    const [read, written] = [client.get('k'), client.incr('n')].map((promise) => promise.catch((e) => e));
    await new Promise((resolve) => setImmediate(resolve));
    place.proxy.dropConnections();
    assert.deepEqual([(await read).code, (await read).executed], ['ERR_REDIS_MAX_RETRIES', 'maybe']);
    assert.equal((await written).code, 'ERR_REDIS_MAYBE_EXECUTED');
  });

  it('connection errors have the same properties as those of Node.js', async () => {
    const port = await freePort();
    const refused = create({ port });
    const error = await nextEvent(refused, 'error');
    const { code, errno, syscall, address } = error;
    assert.deepEqual([code, syscall, address, error.port], ['ECONNREFUSED', 'connect', '127.0.0.1', port]);
    assert.equal(errno, -require('node:os').constants.errno.ECONNREFUSED);
    const unknown = await nextEvent(create({ host: 'no..such-host' }), 'error');
    assert.deepEqual(
      [unknown.code, unknown.syscall, unknown.hostname, unknown.address],
      ['ENOTFOUND', 'getaddrinfo', 'no..such-host', undefined]
    );
    const missing = await nextEvent(create({ path: '/no/such/socket' }), 'error');
    assert.deepEqual([missing.code, missing.address, missing.port], ['ENOENT', '/no/such/socket', undefined]);
  });

  describe('reconnectOnError', () => {
    /** This script fails on its first run and succeeds on a retry. */
    const SCRIPT =
      'if redis.call("incr", KEYS[1]) < 2 then return redis.error_reply("MINE not yet") end return "done"';

    for (const [verdict, connections, outcome] of [
      [2, 2, 'done'],
      [true, 2, 'MINE not yet'],
      [1, 2, 'MINE not yet'],
      [false, 1, 'MINE not yet'],
      [undefined, 1, 'MINE not yet']
    ]) {
      it(`handles the return value ${verdict}`, async () => {
        const client = create({ reconnectOnError: (error) => (error.code === 'MINE' ? verdict : false) });
        await client.ping();
        const ready = nextEvent(client, 'ready');
        let count = 1;
        client.on('ready', () => count++);
        assert.equal(await client.eval(SCRIPT, 1, 'n').catch((error) => error.message), outcome);
        if (connections > 1) await ready;
        assert.equal(await client.ping(), 'PONG');
        assert.equal(count, connections);
      });
    }

    const ENDINGS = {
      'disconnect()': (client) => client.disconnect(),
      'quit()': (client) => client.quit(),
      'disconnect() and connect()': async (client) => {
        client.disconnect();
        await nextEvent(client, 'end');
        await client.connect();
      }
    };
    for (const [ending, close] of Object.entries(ENDINGS))
      it(`stops resending at ${ending}`, async () => {
        const FAILING = 'redis.call("incr", KEYS[1]) return redis.error_reply("MINE never")';
        const key = `attempts before ${ending}`;
        let attempts = 0;
        const reconnectOnError = () => {
          // The client closes while the command waits for its next attempt.
          if (++attempts === 3) setImmediate(() => close(client));
          return 2;
        };
        const client = create({ reconnectOnError, commandDeadline: 5000 });
        await assert.rejects(client.eval(FAILING, 1, key), { code: 'ERR_REDIS_CLOSED' });
        // On a busy machine, quit() can take longer than that wait. No attempt follows the error in any case.
        const executed = await create().get(key);
        await new Promise((resolve) => setTimeout(resolve, 200));
        assert.equal(await create().get(key), executed);
      });

    it('is called for errors in pipelines and transactions', async () => {
      const client = create({ reconnectOnError: (error) => (error.code === 'MINE' ? 2 : false) });
      await client.ping();
      assert.deepEqual(await client.pipeline().eval(SCRIPT, 1, 'n').exec(), [[null, 'done']]);
      await client.del('n');
      const ready = nextEvent(client, 'ready');
      const [[error]] = await client.multi().eval(SCRIPT, 1, 'n').exec();
      assert.equal(error.code, 'MINE');
      await ready;
    });
  });
});

describe('with Sentinels', () => {
  it('sentinelRetryStrategy is called while no Sentinel replies, and can give up', async (t) => {
    const asked = [];
    const { client } = clientFor(
      t,
      { sentinels: [{ host: '127.0.0.1', port: await freePort() }], name: 'm' },
      {
        sentinelRetryStrategy: (times) => {
          asked.push(times);
          return times < 3 ? 1 : null;
        }
      }
    );
    const waiting = client.get('k').catch((error) => error);
    await nextEvent(client, 'end');
    assert.deepEqual(asked, [1, 2, 3]);
    assert.equal((await waiting).name, 'AbortError');
  });

  it('updateSentinels: false uses only the configured Sentinels, and a failover ends the retry delay', async (t) => {
    const deployment = await sentinelsFor(t);
    const [first] = deployment.sentinels;
    const { client } = clientFor(
      t,
      { ...deployment, sentinels: [first] },
      { updateSentinels: false, retryStrategy: () => 3_600_000 }
    );
    await client.ping();
    const over = nextEvent(client, 'failover');
    await deployment.failover();
    await over;
    assert.equal(await client.ping(), 'PONG');
    assert.equal(client.health().sentinels.length, 1);
  });
});
