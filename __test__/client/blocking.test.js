// test: download:servers
'use strict';

const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { once } = require('node:events');
const { beforeEach, describe, it } = require('node:test');
const { Redis } = require('../..');
const { startDelayProxy } = require('../../scripts/servers/delay-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { pollUntil } = require('../support/poll-until');
const { replaceConnections } = require('../support/replace-connections');
const { clientFor, withClient } = require('../support/fixtures');
const { namedServer } = require('../support/named-server');
const { HANDSHAKE_REPLIES, mockServerFor } = require('../support/mock-server');

describe('a blocking command', () => {
  let server;
  let client;
  const blocked = async (n) => (await server.cli('INFO', 'clients')).includes(`blocked_clients:${n}`);

  withClient((own) => {
    ({ server, client } = own);
  });
  beforeEach(() => server.cli('FLUSHALL'));

  it('does not delay other commands', async () => {
    const item = client.blpop('queue', 0);
    await pollUntil(() => blocked(1));
    assert.equal(await client.ping(), 'PONG');
    assert.equal(await client.rpush('queue', 'item'), 1);
    assert.deepEqual(await item, ['queue', 'item']);
  });

  it('may block for longer than suspectAfter without a warning', async () => {
    const wary = client.duplicate({ suspectAfter: 1000 });
    const warnings = [];
    wary.on('warning', (warning) => warnings.push(warning));
    assert.equal(await wary.blpop('queue', 1.5), null);
    assert.deepEqual(warnings, []);
    wary.disconnect();
  });

  for (const options of [{}, { blockingTimeout: 600_000 }])
    it(`that writes gets READONLY at once with role: 'slave' and ${JSON.stringify(options)}`, async (t) => {
      const replica = await startRedis({ args: [`replicaof ${server.host} ${server.port}`] });
      const reader = new Redis({ host: replica.host, port: replica.port, role: 'slave', ...options });
      t.after(() => {
        reader.disconnect();
        return replica.stop();
      });
      const refusal = reader.blpop('queue', 0).catch((error) => error);
      // A client that retries sends the command again, and never passes the refusal on.
      const isRetried = async () =>
        /errorstat_READONLY:count=(?!1\b)/.test(await replica.cli('INFO', 'errorstats'));
      let error;
      refusal.then((value) => {
        error = value;
      });
      await pollUntil(async () => error !== undefined || (await isRetried()));
      assert.equal(error?.code, 'READONLY');
    });

  it('has its own timeout added to the command deadline', async () => {
    const hasty = client.withOptions({ deadline: 1000 });
    assert.equal(await hasty.blpop('queue', 1.2), null);
  });

  it('takes its timeout from the first argument of BLMPOP and BZMPOP', async (t) => {
    if ((await server.cli('COMMAND', 'INFO', 'blmpop'))[0] === null)
      return t.skip('not applicable before Redis 7');
    const hasty = client.withOptions({ deadline: 500 });
    const replies = [hasty.blmpop(0.7, 1, 'queue', 'LEFT'), hasty.bzmpop(0.7, 1, 'sorted', 'MIN')];
    assert.deepEqual(await Promise.all(replies), [null, null]);
  });

  it('takes its timeout from the BLOCK option of XREAD, not from a key or group of that name', async () => {
    await client.xgroup('CREATE', 'block', 'block', '$', 'MKSTREAM');
    const hasty = client.withOptions({ deadline: 1000 });
    const read = (...args) => hasty.xreadgroup('GROUP', 'block', 'block', ...args);
    const replies = await Promise.all([
      read('BLOCK', 1200, 'STREAMS', 'block', '>'),
      read('COUNT', 1, 'BLOCK', 1200, 'NOACK', 'STREAMS', 'block', '>'),
      hasty.xread('COUNT', 1, 'block', 1200, 'STREAMS', 'block', '$')
    ]);
    assert.deepEqual(replies, [null, null, null]);
    assert.equal(await hasty.xread('STREAMS', 'block', '$'), null);
    assert.equal(await read('STREAMS', 'block', '>'), null);
  });

  for (const timeout of ['soon', -100])
    it(`with the invalid timeout ${timeout} waits for the server's error, with the usual deadline`, async (t) => {
      const [worker, hasty] = [client.duplicate(), client.duplicate({ commandDeadline: 500 })];
      t.after(() => worker.disconnect());
      t.after(() => hasty.disconnect());
      await Promise.all([once(worker, 'ready'), once(hasty, 'ready')]);
      await server.cli('CLIENT', 'PAUSE', '60000', 'WRITE');
      const rejected = assert.rejects(
        worker.withOptions({ deadline: 60_000 }).blpop('queue', timeout),
        /ERR timeout/
      );
      await assert.rejects(hasty.blpop('queue', timeout), { code: 'ERR_REDIS_DEADLINE' });
      await server.cli('CLIENT', 'UNPAUSE');
      await rejected;
    });

  it('reaches the server before the end of the tick, so that XREAD misses no later entry', async (t) => {
    const reader = client.duplicate();
    t.after(() => reader.disconnect());
    await reader.ping();
    const read = reader.xread('BLOCK', 0, 'STREAMS', 'stream', '$');
    const writer = `
      const writer = new (require(${JSON.stringify(require.resolve('../..'))}).Redis)(${server.port}, '${server.host}');
      (async () => {
        while (!(await writer.info('clients')).includes('blocked_clients:1'));
        await writer.xadd('stream', '1-1', 'field', 'value');
        writer.disconnect();
      })();`;
    execFileSync(process.execPath, ['-e', writer], { timeout: 20_000 });
    assert.deepEqual(await read, [['stream', [['1-1', ['field', 'value']]]]]);
  });

  /** Each function makes the next blocking command of a new client use that connection. */
  const CONNECTIONS = {
    'the main connection': (worker) => worker.ping(),
    'an auxiliary connection': (worker) => worker.watch('other')
  };
  for (const [title, prepare] of Object.entries(CONNECTIONS))
    it(`does not pop an element after its deadline on ${title}`, async (t) => {
      const worker = client.duplicate();
      t.after(() => worker.disconnect());
      await prepare(worker);
      await server.cli('CLIENT', 'PAUSE', '60000', 'WRITE');
      const expired = worker.withOptions({ deadline: 300 }).blpop('queue', 0.2);
      await assert.rejects(expired, { code: 'ERR_REDIS_DEADLINE', executed: 'maybe' });
      await pollUntil(() => blocked(0));
      await server.cli('CLIENT', 'UNPAUSE');
      await server.cli('RPUSH', 'queue', 'item');
      assert.equal(await server.cli('LLEN', 'queue'), 1);
    });

  it('resolves to null when blockingTimeout expires', async () => {
    const bounded = client.duplicate({ blockingTimeout: 50 });
    assert.equal(await bounded.blpop('queue', 0), null);
    await pollUntil(() => blocked(0));
    bounded.disconnect();
  });

  for (const [version, accepted] of [
    ['5.0.14', /^\d+$/],
    ['6.0.0', /^\d+\.\d+$/],
    ['of an unknown version', /^\d+\.\d+$/]
  ])
    it(`that has waited asks Redis ${version} for a shorter timeout in a form that it accepts`, async (t) => {
      const info = `redis_version:${version}\r\n`;
      const mock = await mockServerFor(t, {
        handshake: { ...HANDSHAKE_REPLIES, info: `$${info.length}\r\n${info}\r\n` },
        onCommand: (_, [, , timeout]) => `+${timeout}\r\n`
      });
      // The command waits for the handshake of a second connection.
      const { host, port, stop } = await startDelayProxy(mock, 150);
      t.after(stop);
      const { client: bounded } = clientFor(t, { host, port, blockingTimeout: 60_000 });
      await bounded.ping();

      const timeout = await bounded.blpop('queue', 30);
      assert.match(timeout, accepted);
      assert.ok(timeout >= 1 && timeout < 30, timeout);
    });

  it('with a timeout of its own waits for that and blockingTimeoutGrace, not for blockingTimeout', async (t) => {
    const bounded = client.duplicate({
      blockingTimeout: 1,
      blockingTimeoutGrace: 50,
      commandDeadline: 2 ** 30
    });
    t.after(() => bounded.disconnect());
    await bounded.ping();
    const job = bounded.blpop('queue', 60);
    await pollUntil(() => blocked(1));
    await server.cli('RPUSH', 'queue', 'job');
    assert.deepEqual(await job, ['queue', 'job']);
    await server.cli('CLIENT', 'PAUSE', '60000', 'WRITE');
    t.after(() => server.cli('CLIENT', 'UNPAUSE'));
    assert.equal(await bounded.blpop('queue', 0.01), null);
  });

  it('does not drop a popped element if blockingTimeout expires while it waits for replicas', async (t) => {
    const bounded = client.duplicate({ blockingTimeout: 1000, waitReplicas: 1, waitTimeout: 60_000 });
    t.after(() => bounded.disconnect());
    await Promise.all([bounded.ping(), server.cli('RPUSH', 'queue', 'job')]);
    await assert.rejects(bounded.blpop('queue', 0), { reply: ['queue', 'job'] });
  });

  it('is rejected and unblocked on the server when the client closes', async () => {
    const other = client.duplicate();
    const rejected = assert.rejects(other.blpop('queue', 0), { code: 'ERR_REDIS_CLOSED' });
    await pollUntil(() => blocked(1));
    other.disconnect();
    await rejected;
    await pollUntil(() => blocked(0));
  });

  it('keeps waiting after a lost connection and a server restart', async () => {
    const own = await startRedis();
    const worker = new Redis({ host: own.host, port: own.port, connectionName: 'worker' });
    const closed = [];
    worker.on('error', () => undefined).on('close', () => closed.push('close'));
    const blocked = async (count) =>
      pollUntil(async () => (await own.cli('INFO', 'clients')).includes(`blocked_clients:${count}`));
    const taken = [worker.blpop('list', 0), worker.blmove('source', 'target', 'LEFT', 'RIGHT', 0)];
    const read = worker.xread('BLOCK', 0, 'STREAMS', 'stream', '$');
    await blocked(3);
    await replaceConnections(own, 'worker');
    await blocked(3);
    await own.restart();
    await blocked(3);
    await own.cli('RPUSH', 'list', 'item');
    await own.cli('RPUSH', 'source', 'moved');
    await own.cli('XADD', 'stream', '1-1', 'field', 'value');
    assert.deepEqual(await Promise.all(taken), [['list', 'item'], 'moved']);
    assert.deepEqual(await read, [['stream', [['1-1', ['field', 'value']]]]]);
    worker.disconnect();
    await own.stop();
  });

  it('does not hide the writes beside it from later reads if the address has changed', async (t) => {
    const next = await startRedis();
    const worker = client.duplicate();
    t.after(() => worker.disconnect());
    t.after(() => next.stop());
    const job = worker.blpop('queue', 0);
    await pollUntil(() => blocked(1));
    worker.options.port = next.port;
    await worker.set('k', 'v');
    await server.cli('RPUSH', 'queue', 'job');
    await job;
    assert.equal(await worker.get('k'), 'v');
  });

  it('reuses its connection', async () => {
    await client.blpop('queue', 0.01);
    const before = (await server.cli('INFO', 'stats')).match(/total_connections_received:(\d+)/)[1];
    for (let i = 0; i < 5; i++) await client.blpop('queue', 0.01);
    const after = (await server.cli('INFO', 'stats')).match(/total_connections_received:(\d+)/)[1];
    // The INFO commands of the test use their own connections.
    assert.ok(after - before <= 1, `${after - before} connections`);
  });
});

describe('WAIT', () => {
  it('counts the replicas that have all earlier writes, without delaying other commands', async (t) => {
    const master = await startRedis();
    const replica = await startRedis({ replicaOf: { host: master.host, port: master.port } });
    const client = new Redis({ host: master.host, port: master.port });
    t.after(async () => {
      client.disconnect();
      await Promise.all([master.stop(), replica.stop()]);
    });
    await pollUntil(async () => (await replica.cli('ROLE'))[3] === 'connected');
    client.set('k', 'v');
    assert.equal(await client.wait(1, 5000), 1);
    replica.pause();
    client.set('k', 'w');
    const waited = client.wait(1, 200);
    assert.equal(await client.get('k'), 'w');
    assert.equal(await waited, 0);
    // A no-op write is not replicated, so WAIT must still cover the write before it.
    assert.equal(await client.del('nothing'), 0);
    assert.equal(await client.wait(1, 100), 0);
    const durable = client.duplicate({ waitReplicas: 1, waitTimeout: 100 });
    for (const write of [durable.del('nothing'), durable.multi().set('k', 'x').del('nothing').exec()]) {
      await assert.rejects(write, { code: 'ERR_REDIS_NOT_REPLICATED' });
    }
    durable.disconnect();
    replica.resume();
    assert.equal(await client.wait(1, 5000), 1);
  });

  const WRITES_ELSEWHERE = {
    'a blocking pop on an auxiliary connection': (client) => {
      client.options.blockingTimeout = 600_000;
      return client.blpop('jobs', 0);
    },
    'a write beside a blocking command': async (client) => {
      const item = client.blpop('other', 0);
      await Promise.all([client.rpush('other', 'item'), item]);
      await client.ping();
    }
  };
  for (const [what, write] of Object.entries(WRITES_ELSEWHERE))
    for (const channels of ['allchannels', 'resetchannels'])
      it(`covers ${what}, with ${channels}`, async (t) => {
        // From Redis 7.2 on, WAIT covers only the writes of its own connection.
        const { binary, skip } = await namedServer('redis-8.8');
        if (skip) return t.skip(skip);
        const master = await startRedis({ binary, users: [`app on >secret ~* ${channels} +@all`] });
        const replica = await startRedis({ binary, replicaOf: { host: master.host, port: master.port } });
        const client = new Redis({
          host: master.host,
          port: master.port,
          username: 'app',
          password: 'secret'
        });
        t.after(async () => {
          client.disconnect();
          replica.resume();
          await Promise.all([master.stop(), replica.stop()]);
        });
        await pollUntil(async () => (await replica.cli('ROLE'))[3] === 'connected');
        await client.rpush('jobs', 'job');
        assert.equal(await client.wait(1, 0), 1);
        replica.pause();
        await write(client);
        assert.equal(await client.wait(1, 100), 0);
        assert.deepEqual(await client.keys('redis-native:*'), []);
      });

  it('with a timeout of 0 or a huge timeout outlasts the command deadline', async (t) => {
    const server = await startRedis();
    const client = new Redis({ host: server.host, port: server.port, commandDeadline: 1000 });
    t.after(async () => {
      client.disconnect();
      await server.stop();
    });
    const settled = [];
    for (const time of [0, 2 ** 32 - 100]) client.wait(1, time).catch(({ code }) => settled.push(code));
    // A third WAIT, whose timeout exceeds the command deadline, gets its reply while the first two still
    // wait.
    assert.equal(await client.wait(1, 1200), 0);
    assert.deepEqual(settled, []);
    client.disconnect();
    await pollUntil(() => settled.length === 2);
    assert.deepEqual(settled, ['ERR_REDIS_CLOSED', 'ERR_REDIS_CLOSED']);
  });
});
