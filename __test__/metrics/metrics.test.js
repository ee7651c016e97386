'use strict';

const assert = require('node:assert/strict');
const v8 = require('node:v8');
const { after, before, beforeEach, afterEach, describe, it } = require('node:test');
const { Redis } = require('../..');
const { coreOf } = require('../../lib/client/handle');
const { contentType, measureLatency, metricsText } = require('../../lib/metrics');
const { freePort } = require('../../scripts/servers/free-ports');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

/** Parses the Prometheus text format into a map from `name{labels}` to value. */
function samplesOf(text) {
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  return new Map(
    lines.map((line) => {
      const [, series, value] = /^([a-z_]+\{(?:[a-z]+="(?:[^"\\]|\\.)*",?)+\}) ([\d.e+-]+)$/.exec(line) ?? [];
      assert.ok(series, `not in Prometheus' format: ${line}`);
      return [series, Number(value)];
    })
  );
}

/** Returns true if V8 stores the object with fast properties instead of as a dictionary. */
function hasFastProperties(object) {
  v8.setFlagsFromString('--allow-natives-syntax');
  const ask = new Function('object', 'return %HasFastProperties(object)');
  v8.setFlagsFromString('--no-allow-natives-syntax');
  return ask(object);
}

let redis;
before(async () => {
  redis = await startRedis();
});
after(() => redis.stop());

const open = (t, more) => clientFor(t, { host: redis.host, port: redis.port, ...more }).client;

it("counts no error for the client's own commands that the ACL denies", async (t) => {
  await redis.cli('ACL', 'SETUSER', 'modest', 'on', '>secret', '~*', 'resetchannels', '+@all', '-@dangerous');
  const client = open(t, { username: 'modest', password: 'secret' });
  await client.scan(0);
  await Promise.all([client.blpop('metrics:none', 0.05), client.wait(0, 1)]);
  assert.deepEqual(client.stats().errors, {});
});

describe('the statistics of a client', () => {
  let client;
  beforeEach(async () => {
    client = new Redis({ host: redis.host, port: redis.port, connectionName: 'the-"name"\\' });
    await nextEvent(client, 'ready');
  });
  afterEach(() => client.quit());

  it('count commands, replies and bytes', async () => {
    const before = client.stats();
    await client.set('metrics:text', 'x'.repeat(1000));
    await client.get('metrics:text');
    const { commands, bytes, status, node, connections, inFlight } = client.stats();
    assert.equal(commands.submitted - before.commands.submitted, 2);
    assert.equal(commands.answered - before.commands.answered, 2);
    const sent = '*3\r\n$3\r\nset\r\n$12\r\nmetrics:text\r\n$4\r\n1000\r\n'.length;
    assert.ok(bytes.sent - before.bytes.sent > 1000 + sent);
    assert.ok(bytes.received - before.bytes.received >= 1000 + '+OK\r\n$1000\r\n\r\n'.length);
    assert.deepEqual([status, node, inFlight], ['ready', `${redis.host}:${redis.port}`, 0]);
    assert.deepEqual(connections, { made: 1, again: 0 });
  });

  it('count server and client errors by code', async (t) => {
    await client.set('metrics:text', 'x');
    await assert.rejects(client.incr('metrics:text'), { code: 'ERR' });
    await assert.rejects(client.lpush('metrics:text', 'y'), { code: 'WRONGTYPE' });
    await assert.rejects(client.lpush('metrics:text', 'y'), { code: 'WRONGTYPE' });
    const impatient = open(t, { commandDeadline: 1, lazyConnect: true });
    redis.pause();
    await assert.rejects(
      impatient.get('metrics:text').finally(() => redis.resume()),
      { code: 'ERR_REDIS_DEADLINE' }
    );
    assert.deepEqual(client.stats().errors, { ERR: 1, WRONGTYPE: 2 });
    assert.deepEqual(impatient.stats().errors, { ERR_REDIS_DEADLINE: 1 });
  });

  it('count errors inside a transaction, and offline rejections', async (t) => {
    await assert.rejects(client.multi().call('nonsense').get('metrics:text').exec(), { code: 'EXECABORT' });
    assert.deepEqual(client.stats().errors, { ERR: 1, EXECABORT: 1 });
    const impatient = open(t, { enableOfflineQueue: false });
    await assert.rejects(impatient.get('metrics:text'), { code: 'ERR_REDIS_OFFLINE' });
    assert.deepEqual(impatient.stats().errors, { ERR_REDIS_OFFLINE: 1 });
  });

  const errorCount = (one) => Object.values(one.stats().errors).reduce((sum, count) => sum + count, 0);

  /** Each sends ten commands, of which some fail with the key of a list. */
  const BATCHES = {
    'single commands': (one, keys) => Promise.allSettled(keys.map((key) => one.get(key))),
    'reads in a pipeline': (one, keys) => one.pipeline(keys.map((key) => ['get', key])).exec(),
    'writes in a pipeline': (one, keys) => one.pipeline(keys.map((key) => ['incr', key])).exec()
  };
  const KEYS = Array.from({ length: 10 }, (_, i) => (i < 3 ? 'metrics:list' : 'metrics:count'));

  for (const [batch, send] of Object.entries(BATCHES)) {
    for (const isBlocked of [false, true]) {
      it(`count each of the ${batch}${isBlocked ? ' beside a blocking command' : ''}`, async () => {
        await redis.cli('RPUSH', 'metrics:list', 'x');
        if (isBlocked) client.blpop('metrics:none', 0).catch(() => undefined);
        await client.ping();
        const before = client.stats().commands;
        await send(client, KEYS);
        const { submitted, answered } = client.stats().commands;
        const counted = [submitted - before.submitted, answered - before.answered, errorCount(client)];
        if (isBlocked) await redis.cli('RPUSH', 'metrics:none', 'x');
        assert.deepEqual(counted, [10, 10, 3]);
      });
    }

    it(`count each of the ${batch} that fail without a server`, async (t) => {
      const port = await freePort();
      for (const options of [
        { enableOfflineQueue: false },
        { commandDeadline: 1 },
        { retryStrategy: null }
      ]) {
        const offline = open(t, { port, ...options });
        await send(offline, KEYS);
        assert.deepEqual([offline.stats().commands.submitted, errorCount(offline)], [10, 10]);
      }
    });
  }

  it('count each command of a transaction, including MULTI and EXEC', async () => {
    const before = client.stats().commands.submitted;
    await assert.rejects(client.multi().call('nonsense').call('nonsense').exec(), { code: 'EXECABORT' });
    assert.deepEqual([client.stats().commands.submitted - before, errorCount(client)], [4, 3]);
  });

  it('show a command that waits for its reply beside a blocking command', async (t) => {
    const blocked = open(t);
    for (let i = 0; i < 3; i++) blocked.blpop('metrics:never', 0).catch(() => undefined);
    await blocked.ping();
    await pollUntil(async () => blocked.stats().inFlight === 3);
    assert.equal(blocked.stats().queue.oldest, 0);
    redis.pause();
    const reply = blocked.get('metrics:text');
    await pollUntil(async () => blocked.stats().queue.oldest > 0.02).finally(() => redis.resume());
    await reply;
  });

  it('show a command that waits for a second connection', async (t) => {
    const blocked = open(t);
    await blocked.ping();
    blocked.blpop('metrics:never', 0).catch(() => undefined);
    await pollUntil(async () => blocked.stats().inFlight === 1);
    redis.pause();
    const reply = blocked.get('metrics:text');
    await pollUntil(async () => blocked.stats().queue.oldest > 0.02);
    const { commands } = blocked.stats().queue;
    redis.resume();
    await reply;
    assert.deepEqual([commands, blocked.stats().queue.oldest], [1, 0]);
  });

  it('keep the totals of connections that have closed', async () => {
    client.blpop('metrics:never', 0).catch(() => undefined);
    await client.set('metrics:text', 'x'.repeat(10_000));
    const totals = () => {
      const { commands, bytes } = client.stats();
      return [commands.submitted, commands.answered, bytes.sent, bytes.received];
    };
    const before = totals();
    await Promise.all([nextEvent(client, 'end'), client.disconnect()]);
    await client.connect();
    assert.ok(client.stats().bytes.sent > 10_000);
    for (const [i, total] of totals().entries()) assert.ok(total >= before[i]);
  });

  for (const close of ['disconnect', 'quit']) {
    it(`report a client that has given up reconnecting, until ${close}()`, async (t) => {
      const ended = open(t, { port: await freePort(), retryStrategy: null });
      const ready = () =>
        samplesOf(metricsText()).get(`redis_native_ready{client="${ended.stats().client}"}`);
      for (let round = 0; round < 2; round++) {
        await new Promise((resolve) => ended.once('end', resolve));
        assert.equal(ready(), 0);
        await ended[close]()?.catch(() => undefined);
        assert.equal(ready(), undefined);
        ended.connect().catch(() => undefined);
      }
    });
  }

  it('count custom script errors under one code', async () => {
    const failures = Array.from({ length: 200 }, (_, i) =>
      client.eval(`return redis.error_reply('CALL_${i} is over')`, 0).catch(({ code }) => code)
    );
    assert.equal(new Set(await Promise.all(failures)).size, 200, 'a caller gets its own');
    assert.deepEqual(client.stats().errors, { _OTHER: 200 });
  });

  it('count reconnects, and persist across disconnect() and connect()', async () => {
    await assert.rejects(client.call('nonsense'), { code: 'ERR' });
    await Promise.all([nextEvent(client, 'ready'), client.disconnect(true)]);
    assert.deepEqual(client.stats().connections, { made: 2, again: 1 });
    await Promise.all([nextEvent(client, 'end'), client.disconnect()]);
    await client.connect();
    assert.deepEqual(client.stats().errors, { ERR: 1 });
    assert.deepEqual(client.stats().connections, { made: 3, again: 2 });
  });

  it('are shared with withOptions()', () => {
    assert.equal(client.withOptions({ deadline: 100 }).stats().client, client.stats().client);
  });

  it('are exported in the Prometheus text format', async () => {
    await assert.rejects(client.call('nonsense'), { code: 'ERR' });
    const stats = client.stats();
    const samples = samplesOf(metricsText([client]));
    const labels = `client="${stats.client}",name="the-\\"name\\"\\\\"`;
    assert.equal(samples.get(`redis_native_ready{${labels}}`), 1);
    assert.equal(samples.get(`redis_native_commands_total{${labels}}`), stats.commands.submitted);
    assert.equal(samples.get(`redis_native_errors_total{${labels},code="ERR"}`), 1);
    assert.equal(samples.get(`redis_native_failovers_total{${labels},outcome="followed"}`), 0);
    assert.equal(samples.get(`redis_native_received_bytes_total{${labels}}`), stats.bytes.received);
    assert.match(contentType, /^text\/plain; version=0\.0\.4/);
  });

  it('are exported for a subclass that has its own stats()', () => {
    class Subclass extends Redis {
      stats() {
        return 'of the application';
      }
    }
    assert.match(metricsText([new Subclass({ lazyConnect: true })]), /ready\{client="\d+"\} 0/);
  });

  it('are exported for all open clients by default', async () => {
    const other = new Redis({ host: redis.host, port: redis.port, lazyConnect: true });
    const numbers = (text) =>
      new Set([...text.matchAll(/redis_native_ready\{client="(\d+)"/g)].map(([, n]) => n));
    const [own, others] = [client, other].map((one) => String(one.stats().client));
    assert.ok(numbers(metricsText()).has(own) && numbers(metricsText()).has(others));
    await other.connect();
    const ended = nextEvent(other, 'end');
    other.disconnect();
    await ended;
    assert.ok(numbers(metricsText()).has(own) && !numbers(metricsText()).has(others));
  });

  it('include a latency histogram only after measureLatency()', async () => {
    assert.equal(client.stats().latency, null);
    assert.doesNotMatch(metricsText([client]), /duration_seconds/);
    measureLatency(client);
    await client.get('metrics:text');
    await client.multi().get('metrics:text').get('metrics:text').exec();
    await assert.rejects(client.call('nonsense'));
    const { count, sum, buckets } = client.stats().latency;
    assert.equal(count, 3);
    assert.ok(sum > 0);
    assert.equal(buckets.at(-1).count, 3);
    const counts = buckets.map((bucket) => bucket.count);
    assert.deepEqual(
      counts,
      [...counts].sort((a, b) => a - b)
    );
    const samples = samplesOf(metricsText([client]));
    const bounds = [...samples.keys()]
      .filter((series) => series.includes('_bucket'))
      .map((s) => /le="(.+)"/.exec(s)[1]);
    assert.equal(bounds.length, buckets.length + 1);
    assert.equal(bounds.at(-1), '+Inf');
    measureLatency(client, false);
    assert.equal(client.stats().latency, null);
  });

  it("exclude the client's internal commands and their errors", async (t) => {
    const asked = async () =>
      Number(/cmdstat_role:calls=(\d+)/.exec(await redis.cli('INFO', 'commandstats'))?.[1] ?? 0);
    const before = await asked();
    const idle = open(t, { heartbeatInterval: 50 });
    await idle.ping();
    await pollUntil(async () => (await asked()) > before + 3);
    const { submitted, answered } = idle.stats().commands;
    assert.deepEqual([submitted, answered], [1, 1]);
    await redis.cli('ACL', 'SETUSER', 'reader', 'on', '>secret', '~*', '+get');
    const reader = open(t, { username: 'reader', password: 'secret' });
    await nextEvent(reader, 'ready');
    assert.deepEqual(reader.stats().errors, {});
  });

  // Without observers, every command takes the same path as in a client without metrics.
  it('leave the fast path in place while latency is not measured', () => {
    const { connection } = coreOf(client);
    assert.equal(connection.metrics.isObserved, false);
    measureLatency(client);
    assert.equal(connection.metrics.isObserved, true);
    measureLatency(client, false);
    assert.equal(connection.metrics.isObserved, false);
    assert.ok(hasFastProperties(connection), 'as quick as before');
  });
});

it('the statistics of a Sentinel client count a failover and its duration', async (t) => {
  const deployment = await sentinelsFor(t, { failoverTimeout: 10_000 });
  const { client } = clientFor(t, deployment);
  await client.set('metrics:before', '1');
  const reported = nextEvent(client, 'failover');
  await deployment.failover();
  const { aborted } = await reported;
  await client.set('metrics:after', '1');
  const { failovers, connections, sentinels: counted } = client.stats();
  assert.equal(counted.known, deployment.sentinels.length);
  assert.match(metricsText([client]), /^redis_native_sentinels_reached\{.*\} [1-3]$/m);
  assert.deepEqual([aborted, failovers.followed, failovers.aborted], [false, 1, 0]);
  assert.ok(
    failovers.last > 0 && failovers.longest === failovers.last && failovers.seconds === failovers.last
  );
  assert.ok(connections.again >= 1);
});
