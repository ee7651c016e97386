// test: quick
'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const net = require('node:net');
const { afterEach, beforeEach, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('../..');
const { stateOf } = require('../../lib/client/handle');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

let server;
let admin;
let client;
let mute;

beforeEach(async () => {
  server = await startRedis();
  mute = net.createServer((socket) => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1');
  admin = new Redis(server.port, server.host);
  await admin.acl('SETUSER', 'app', 'on', '>old', '~*', '+@all');
  client = admin
    .duplicate({ username: 'app', password: 'old', connectTimeout: 500 })
    .on('error', assert.fail);
  await client.set('k', 'v');
});
afterEach(() => {
  for (const one of [admin, client]) one.disconnect();
  mute.close();
  return server.stop();
});

const OBSTACLES = {
  'maxclients is reached': () => admin.config('SET', 'maxclients', 2),
  'the password has changed': () => admin.acl('SETUSER', 'app', 'resetpass', '>new'),
  // A name with an empty label fails without a DNS query.
  'the name does not resolve': () => Object.assign(client.options, { host: 'no..name' }),
  'the server does not reply': () => Object.assign(client.options, { port: mute.address().port })
};

for (const [title, obstruct] of Object.entries(OBSTACLES)) {
  describe(`when no auxiliary connection can be opened because ${title}`, () => {
    it('commands run after the blocking command, in order and in their database', async () => {
      await obstruct();
      const replies = [client.blpop('jobs', 0), client.get('k'), client.select(1), client.get('k')];
      assert.equal((await once(client, 'warning'))[0].code, 'REDIS_NO_SECOND_CONNECTION');
      await assert.rejects(client.withOptions({ deadline: 20 }).incr('n'), { executed: 'no' });
      assert.equal(client.stats().commands.expired, 1);
      replies.push(client.multi().incr('n').exec(), client.blpop('none', 0.01), client.quit());
      await admin.rpush('jobs', 'job');
      assert.deepEqual(await Promise.all(replies), [
        ['jobs', 'job'],
        'v',
        'OK',
        null,
        [[null, 1]],
        null,
        'OK'
      ]);
    });

    it('commands of a lost auxiliary connection fall back to the main one, and its WATCH conflicts', async () => {
      client.blpop('jobs', 0);
      await client.watch('k');
      const id = await client.client('ID');
      await obstruct();
      await admin.client('KILL', 'ID', id);
      const read = client.get('k');
      await admin.rpush('jobs', 'job');
      assert.equal(await read, 'v');
      assert.equal(await client.multi().set('k', 'unprotected').exec(), null);
      assert.deepEqual(await client.multi().get('k').exec(), [[null, 'v']]);
    });

    it('a command with blockingTimeout still returns an available element', async () => {
      await obstruct();
      client.options.blockingTimeout = 300;
      await client.rpush('jobs', 'job');
      assert.deepEqual(await client.blpop('jobs', 0), ['jobs', 'job']);
    });
  });
}

it('commands stop waiting for the blocking command once an auxiliary connection can be opened', async () => {
  await OBSTACLES['maxclients is reached']();
  const replies = [client.blpop('jobs', 0), client.rpush('jobs', 'job')];
  await once(client, 'warning');
  await admin.config('SET', 'maxclients', 10);
  assert.deepEqual(await Promise.all(replies), [['jobs', 'job'], 1]);
});

it('a blocking command that falls back to the main connection does not undo a later SELECT', async () => {
  await admin.rpush('jobs', 'job');
  await OBSTACLES['the server does not reply']();
  // With this option, a blocking command takes an auxiliary connection.
  client.options.blockingTimeout = 60_000;
  const replies = await Promise.all([client.blpop('jobs', 0), client.select(1)]);
  assert.deepEqual(replies, [['jobs', 'job'], 'OK']);
  assert.equal(await client.get('k'), null);
});

it('a blocking command that falls back to the main connection has its whole timeout there', async (t) => {
  const worker = client.duplicate({ connectTimeout: 1500 });
  t.after(() => worker.disconnect());
  // While a key is watched, a blocking command takes an auxiliary connection.
  await worker.watch('k');
  worker.options.port = mute.address().port;
  assert.equal(await worker.withOptions({ deadline: 1000 }).blpop('jobs', 1), null);
});

it('a command with blockingTimeout falls back to a silent main connection when that replies again', async () => {
  await admin.rpush('jobs', 'job');
  Object.assign(client.options, { blockingTimeout: 600_000, port: mute.address().port });
  server.pause();
  const item = client.blpop('jobs', 0);
  await once(client, 'warning');

  await server.resume();
  assert.deepEqual(await item, ['jobs', 'job']);
});

it('the queue limit applies to commands that wait for an auxiliary connection once Redis is down', async (t) => {
  const worker = client.duplicate({ queueMaxCommands: 2, connectTimeout: 60_000 }).on('error', () => {});
  t.after(() => worker.disconnect());
  await worker.ping();
  admin.disconnect();
  client.disconnect();
  worker.options.port = mute.address().port;
  worker.xread('BLOCK', 0, 'STREAMS', 'stream', 0);
  for (const key of ['a', 'b']) worker.get(key);
  const third = worker.withOptions({ deadline: 10_000 }).get('c');

  server.kill();
  await assert.rejects(third, { code: 'ERR_REDIS_QUEUE_FULL' });
});

describe('blockingTimeout is one timeout', () => {
  const LIMIT = 1000;
  const COMMANDS = [
    ['blpop', 'jobs', 0],
    ['blpop', 'jobs', LIMIT / 1000],
    ['xread', 'BLOCK', LIMIT, 'STREAMS', 'stream', '$']
  ];

  /** Runs each command on a client of its own, after `obstruct` has received all clients. */
  async function assertOneTimeout(t, obstruct, connectTimeout = 60_000) {
    const workers = COMMANDS.map(() => client.duplicate({ blockingTimeout: LIMIT, connectTimeout }));
    t.after(() => workers.map((worker) => worker.disconnect()));
    await Promise.all(workers.map((worker) => once(worker, 'ready')));
    const closed = [];
    for (const worker of workers) worker.on('close', () => closed.push(worker)).on('error', () => {});
    await obstruct(workers);
    const start = performance.now();
    const run = async (command, i) => {
      assert.equal(await workers[i].call(...command), null);
      const waited = performance.now() - start;
      assert.ok(waited > LIMIT * 0.9 && waited < LIMIT * 1.7, `${command}: ${waited} ms`);
    };
    await Promise.all(COMMANDS.map(run));
    assert.equal(closed.length, 0);
  }

  it('on a server that hangs', (t) =>
    assertOneTimeout(t, () => server.pause()).finally(() => server.resume()));

  it('on a server that hangs for longer than connectTimeout', (t) =>
    assertOneTimeout(t, () => server.pause(), LIMIT * 0.8).finally(() => server.resume()));

  it('if only the main connection works', (t) =>
    assertOneTimeout(t, (workers) => {
      for (const { options } of workers) options.port = mute.address().port;
    }));

  it('behind a slow command', (t) =>
    assertOneTimeout(t, async (workers) => {
      await admin.client('PAUSE', LIMIT * 0.8, 'WRITE');
      for (const worker of workers) worker.incr('n');
    }));
});

it('commands stay on their auxiliary connection while a second blocking command has the main one', async () => {
  const first = client.blpop('first', 0);
  await client.ping();
  await admin.config('SET', 'maxclients', 3);
  client.blpop('second', 0).catch(() => {});
  await pollUntil(() => stateOf(client).core.connection.pendingCount === 2);
  await admin.rpush('first', 'job');
  await first;
  assert.equal(await client.withOptions({ deadline: 5000 }).get('k'), 'v');
});

it('an auxiliary connection is replaced without a warning if only the first attempt fails', async (t) => {
  const nextPasswords = [];
  const worker = client.duplicate({ password: () => nextPasswords.shift() ?? 'old' });
  t.after(() => worker.disconnect());
  const warnings = [];
  worker.on('warning', ({ code }) => warnings.push(code));
  await worker.ping();
  worker.blpop('jobs', 0).catch(() => {});
  const id = await worker.client('ID');
  nextPasswords.push('wrong');
  await admin.client('KILL', 'ID', id);
  const connectionCount = async () => (await admin.client('LIST')).match(/user=app/g).length;
  await pollUntil(async () => warnings.length > 0 || (await connectionCount()) === 3);
  assert.deepEqual({ warnings, nextPasswords }, { warnings: [], nextPasswords: [] });
  assert.equal(await worker.get('k'), 'v');
});

it('an auxiliary connection that is busy during auth() does not keep the old user', async () => {
  await admin.acl('SETUSER', 'next', 'on', '>new', '~*', '+@all');
  client.options.blockingTimeout = 600_000;
  const item = client.blpop('jobs', 0);
  await pollUntil(async () => /blocked_clients:1/.test(await admin.info('clients')));
  await client.auth('next', 'new');
  await admin.rpush('jobs', 'first', 'second');
  await item;
  await admin.acl('SETUSER', 'app', 'resetkeys');
  assert.deepEqual(await client.blpop('jobs', 0), ['jobs', 'second']);
});

it('an idle auxiliary connection that is lost is not replaced', async () => {
  const connections = async () => (await admin.client('LIST')).match(/^id=\d+(?= .* user=app)/gm);
  Object.assign(client.options, { blockingTimeout: 60_000, blockingTimeoutGrace: 60_000 });
  await client.blpop('jobs', 0.01);
  const [main, aux] = await connections();
  await admin.client('KILL', 'ID', aux.slice('id='.length));
  // No event marks a reconnection that does not happen.
  await sleep(500);
  assert.deepEqual(await connections(), [main]);
});

it('a write is not sent twice if its connection is ready just as the client gives it up', async () => {
  client.blpop('jobs', 0).catch(() => {});
  const id = await client.client('ID');
  await admin.client('PAUSE', 60_000, 'WRITE');
  const counted = assert.rejects(client.withOptions({ deadline: 5000 }).incr('n'), {
    code: 'ERR_REDIS_CLOSED',
    executed: 'maybe'
  });
  await pollUntil(async () => /cmd=incr/.test(await admin.client('LIST', 'ID', id)));
  // No server can time this: the addon connects and sends the write between two statements of the client.
  const aux = stateOf(client).core.router.active;
  const health = aux.native.health();
  aux.native.health = () => ({ ...health, node: null });
  aux.fallBackToMain();
  await counted;
});

describe('when an auxiliary connection is lost and cannot be replaced', () => {
  it('commands use the database that was selected on it', async () => {
    client.blpop('jobs', 0);
    await client.select(1);
    const id = await client.client('ID');
    await OBSTACLES['maxclients is reached']();
    await Promise.all([once(client, 'warning'), admin.client('KILL', 'ID', id)]);
    await Promise.all([client.set('k', 'in 1'), admin.rpush('jobs', 'job')]);
    assert.equal(await admin.get('k'), 'v');
    await admin.select(1);
    assert.equal(await admin.get('k'), 'in 1');
  });

  it('commands keep their order, and only an idempotent one in flight is sent again', async () => {
    client.blpop('jobs', 0);
    const id = await client.client('ID');
    await admin.client('PAUSE', 60_000, 'WRITE');
    const counted = assert.rejects(client.incr('n'), { executed: 'maybe' });
    const first = client.set('k', 'first');
    await pollUntil(async () => /cmd=incr/.test(await admin.client('LIST', 'ID', id)));
    const warned = once(client, 'warning');
    // This write is issued while the client gives up the connection.
    const second = warned.then(() => client.set('k', 'second'));
    await OBSTACLES['maxclients is reached']();
    await admin.client('KILL', 'ID', id);
    await admin.client('UNPAUSE');
    await warned;
    await admin.rpush('jobs', 'job');
    await Promise.all([counted, first, second]);
    assert.deepEqual(await admin.mget('k', 'n'), ['second', null]);
  });
});

it('with enableOfflineQueue: false, commands wait while only the auxiliary connection reconnects', async (t) => {
  const strict = client.duplicate({ enableOfflineQueue: false, lazyConnect: true });
  t.after(() => strict.disconnect());
  await strict.connect();
  strict.blpop('jobs', 0).catch(() => {});
  const id = await strict.client('ID');
  await admin.multi().client('KILL', 'ID', id).client('PAUSE', 200, 'ALL').exec();
  await sleep(50);
  assert.equal(await strict.get('k'), 'v');
});

it('after an outage, the main connection gets the last place at maxclients', async (t) => {
  const late = client.duplicate({ retryStrategy: () => 400 }).on('error', () => {});
  t.after(() => late.disconnect());
  const id = await late.client('ID');
  await admin.config('SET', 'maxclients', 2);
  await Promise.all([nextEvent(late, 'close'), admin.client('KILL', 'ID', id)]);

  const replies = Promise.all([late.get('k'), late.blpop('jobs', 0.01), late.get('k')]);
  await nextEvent(late, 'close');
  await admin.config('SET', 'maxclients', 3);
  assert.deepEqual(await replies, ['v', null, 'v']);
});
