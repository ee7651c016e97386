// test: cli download:@jambonz/stats-collector@0.1.10 download:statsd@0.9.0
'use strict';

const assert = require('node:assert/strict');
const dgram = require('node:dgram');
const dns = require('node:dns');
const { once } = require('node:events');
const net = require('node:net');
const { after, before, beforeEach, describe, it } = require('node:test');
const { Redis } = require('../..');
const { Histogram } = require('../../lib/metrics/client-metrics');
const { counterSamples } = require('../../lib/metrics/statsd/samples');
const { TRANSPORTS } = require('../../lib/metrics/statsd/transport');
const { freePort } = require('../../scripts/servers/free-ports');
const { startRedis } = require('../../scripts/servers/redis-server');
const { npmTool } = require('../../scripts/downloads/npm-tool');
const { runChild } = require('../support/child');
const { pollUntil } = require('../support/poll-until');
const { startStatsd } = require('../support/statsd-server');

/** An app that only calls the factory and has no metrics code of its own. */
const app = (/** @type {string} */ work) => `
  const said = [];
  const say = (...line) => said.push(line.map((part) => JSON.stringify(part)).join(' '));
  const logger = { debug: () => {}, info: say, error: say };
  const { client, addKey } = createHelpers({}, logger);
  (async () => {
    ${work}
    await client.quit();
    // The last report has been sent when the event loop is empty.
    await new Promise((resolve) => process.once('beforeExit', resolve));
    const loaded = Object.keys(require.cache).filter((file) => file.includes('statsd'));
    console.log(JSON.stringify({ said, loaded }));
    process.exit();
  })();`;

/**
 * @param {string} work
 * @param {Record<string, string>} env
 * @returns {Promise<{said: string[], loaded: string[]}>}
 */
async function runApp(work, env) {
  const variables = `Object.assign(process.env, ${JSON.stringify(env)});`;
  const { stdout, stderr } = await runChild(variables + app(work), {}, { limit: 60_000 });
  assert.equal(stderr, '');
  return JSON.parse(stdout.trim().split('\n').at(-1));
}

/**
 * @param {string[]} lines
 * @param {string} name
 * @returns {string[]} the lines of that metric
 */
const named = (lines, name) => lines.filter((line) => line.startsWith(`${name}:`));

describe('an app with the StatsD variables of jambonz', () => {
  let redis;
  let statsd;
  let env;
  before(async () => {
    [redis, statsd] = await Promise.all([startRedis(), startStatsd()]);
    env = {
      JAMBONES_REDIS_HOST: redis.host,
      JAMBONES_REDIS_PORT: String(redis.port),
      JAMBONES_REDIS_CONNECTION_NAME: 'teller',
      ENABLE_METRICS: '1',
      STATS_HOST: '127.0.0.1',
      STATS_PORT: String(statsd.port)
    };
  });
  after(() => Promise.all([redis.stop(), statsd.stop()]));
  beforeEach(() => statsd.received());

  it('reports commands, errors by code, latency and state without code changes', async () => {
    await runApp(
      `await addKey('statsd:text', 'x', 60);
      for (let i = 0; i < 20; i++) await client.get('statsd:text');
      await client.lpush('statsd:text', 'y').catch(() => {});`,
      { ...env, STATS_PREFIX: 'jambonz.', STATS_TAGS: '"env:test, app:bank,url:http://x|y"' }
    );
    const lines = await statsd.received();
    const commands = named(lines, 'jambonz.redis.commands.count');
    assert.match(commands[0], /:\d+\|c\|#env:test,app:bank,url:http:\/\/x_y,hostname:[^,]+,client:teller$/);
    const total = commands.reduce((sum, line) => sum + Number(/:(\d+)\|/.exec(line)[1]), 0);
    assert.ok(total >= 22, `${total} commands`);
    const [error] = named(lines, 'jambonz.redis.errors.count');
    assert.match(error, /:1\|c\|#.*,code:WRONGTYPE$/);
    for (const percent of [50, 95, 99]) {
      const [latency] = named(lines, `jambonz.redis.latency.p${percent}`);
      assert.match(latency, /:[\d.]+\|g\|#/);
    }
    const [master] = named(lines, 'jambonz.redis.master');
    assert.match(master, new RegExp(`:1\\|g\\|#.*node:.*_${redis.port}$`));
    const ready = named(lines, 'jambonz.redis.ready');
    assert.ok(
      ready.every((line) => line.includes(':1|g|')),
      `an app that ends has not lost its server: ${ready}`
    );
  });

  it('sends the same lines as @jambonz/stats-collector', async () => {
    const StatsCollector = require(await npmTool('@jambonz/stats-collector@0.1.10', 'index.js'));
    const variables = { ...env, STATS_PREFIX: 'jambonz.', STATS_TAGS: 'env:test,app:bank' };
    await runApp(
      `await client.lpush('statsd:none', 'y'); await client.incr('statsd:none').catch(() => {});`,
      variables
    );
    const ours = await statsd.received();
    assert.ok(named(ours, 'jambonz.redis.errors.count').length > 0);
    Object.assign(process.env, variables);
    const collector = new StatsCollector({ info: () => undefined, error: assert.fail });
    for (const name of Object.keys(variables)) delete process.env[name];
    for (const line of ours) {
      const [, name, value, type, tags] = /^jambonz\.([^:]+):([^|]+)\|(\w)\|#env:test,app:bank,(.*)$/.exec(
        line
      );
      const own = Object.fromEntries(tags.split(',').map((tag) => tag.split(':')));
      const method = type === 'c' ? 'increment' : 'gauge';
      await new Promise((resolve) => collector[method](name, Number(value), own, resolve));
    }
    collector.statsd.close();
    assert.deepEqual(await statsd.received(), ours);
  });

  it('sends nothing and loads no StatsD code unless metrics are enabled', async () => {
    const [{ loaded }] = await Promise.all([
      runApp('await client.ping();', { ...env, ENABLE_METRICS: '0' }),
      runApp('await client.ping();', { ...env, REDIS_NATIVE_METRICS: 'off' })
    ]);
    assert.deepEqual(loaded, []);
    assert.deepEqual(await statsd.received(), []);
  });

  it('logs an unreachable collector once, and keeps working', async () => {
    const port = String(await freePort());
    const wrong = [
      { STATS_PORT: port },
      { STATS_PORT: port, STATS_PROTOCOL: 'tcp' },
      // The name exceeds the label limit, so it fails without a DNS query.
      { STATS_HOST: 'x'.repeat(64) },
      { STATS_HOST: 'x'.repeat(64), STATS_PROTOCOL: 'tcp' },
      { STATS_PROTOCOL: 'pigeon' },
      { STATS_PORT: 'eighty' }
    ];
    const outcomes = wrong.map(async (change) => {
      const work = `
        await addKey('statsd:text', 'x', 60);
        await createHelpers({}, logger).client.quit();
        while (!said.some((line) => line.includes('cannot be sent'))) await client.ping();`;
      const { said } = await runApp(work, { ...env, ...change });
      const complaints = said.filter((line) => line.includes('redis metrics cannot be sent'));
      assert.equal(complaints.length, 1, JSON.stringify([change, said]));
    });
    await Promise.all(outcomes);
  });

  it('reports a client that has given up reconnecting, until the app closes or drops it', async () => {
    const address = { host: redis.host, port: await freePort(), retryStrategy: null };
    const script = `
      Object.assign(process.env, ${JSON.stringify(env)});
      // The test calls the report functions itself, instead of waiting for their interval.
      const clock = require(${JSON.stringify(require.resolve('../../lib/clock'))});
      const reports = new Set();
      clock.setInterval = (report) => ({ report, unref() { reports.add(this); return this; } });
      clock.clearInterval = (timer) => reports.delete(timer);
      const report = () => [...reports].forEach((timer) => timer.report());
      const giveUp = (connectionName) => new Promise((resolve) => {
        const { client } = createHelpers({ ...options, connectionName });
        client.on('end', () => resolve(client));
      });
      (async () => {
        const closed = await giveUp('closed');
        report();
        closed.disconnect();
        report();
        await giveUp('dropped');
        while (reports.size > 0) {
          await new Promise((resolve) => setTimeout(resolve, 20));
          gc();
          report();
        }
      })();`;
    const { error, stderr } = await runChild(script, address, { flags: ['--expose-gc'] });
    assert.deepEqual([error ?? null, stderr], [null, '']);
    const ready = named(await statsd.received(), 'redis.ready');
    const valuesOf = (name) =>
      ready.filter((line) => line.endsWith(name)).map((line) => /:(\d)/.exec(line)[1]);
    assert.deepEqual(valuesOf('client:closed'), ['0', '0']);
    assert.equal(valuesOf('client:dropped')[0], '0');
  });

  it('sends over TCP', async () => {
    await runApp('await client.ping();', { ...env, STATS_PROTOCOL: 'tcp' });
    const lines = [];
    await pollUntil(async () => {
      lines.push(...(await statsd.received()));
      return named(lines, 'redis.latency.p99').length > 0;
    });
    assert.equal(named(lines, 'redis.ready').length, 1);
  });
});

describe('a collector', () => {
  it('that does not read is reported as too slow', async () => {
    const server = net.createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address();
    const failures = [];
    const collector = TRANSPORTS.tcp({ host: '127.0.0.1', port, failed: (error) => failures.push(error) });
    const lines = Array.from({ length: 100 }, () => `redis.ready:1|g|#${'x'.repeat(100)}`);
    const connected = once(server, 'connection');
    collector.send(lines);
    const [socket] = await connected;
    while (failures.length === 0) {
      collector.send(lines);
      await new Promise((resolve) => setImmediate(resolve));
    }
    assert.match(failures[0].message, /not reading fast enough/);
    socket.destroy();
    server.close();
  });

  it('that has only an IPv6 address is resolved by name', async (t) => {
    const socket = dgram.createSocket('udp6').bind(0, '::1');
    await once(socket, 'listening');
    const { port } = socket.address();
    t.mock.method(dns, 'lookup', (_name, { family = 0 }, tell) =>
      family === 4 ? tell(new Error('no IPv4 address')) : tell(null, '::1', 6)
    );
    const collector = TRANSPORTS.udp({ host: 'collector.test', port, failed: assert.fail });
    const arrived = once(socket, 'message');
    collector.send(['redis.ready:1|g']);
    assert.equal(String((await arrived)[0]), 'redis.ready:1|g');
    socket.close();
  });

  it('with a hanging DNS lookup causes only one lookup, and then receives the oldest packets', async (t) => {
    const socket = dgram.createSocket('udp4').bind(0, '127.0.0.1');
    await once(socket, 'listening');
    const { port } = socket.address();
    const found = [];
    const lookUp = t.mock.method(dns, 'lookup', (_name, _options, tell) => found.push(tell));
    const failures = [];
    const failed = ({ message }) => failures.push(message);
    const collector = TRANSPORTS.udp({ host: 'collector.test', port, failed });
    for (let i = 0; i < 100; i++) collector.send([`redis.commands.count:${i}|c`]);
    assert.equal(lookUp.mock.callCount(), 1);
    assert.equal(failures[0], 'the DNS lookup of collector.test is too slow');
    lookUp.mock.restore();
    const arrived = once(socket, 'message');
    found[0](null, '127.0.0.1');
    const [packet] = await arrived;
    assert.equal(packet.toString(), 'redis.commands.count:0|c');
    socket.close();
  });
});

describe('latency percentiles', () => {
  it('include commands that waited until their deadline', () => {
    const histogram = new Histogram();
    for (const seconds of [0.0002, 0.0002, 0.0002, 15.01, 15.02]) histogram.record(seconds);
    const stats = { ...new Redis({ lazyConnect: true }).stats(), latency: histogram.snapshot() };
    const samples = new Map(counterSamples(stats).map(({ name, value }) => [name, value]));
    assert.ok(samples.get('redis.latency.p50') < 1);
    assert.equal(samples.get('redis.latency.p99'), 15_000);
  });
});
