// test: quick
'use strict';

const assert = require('node:assert/strict');
const { after, afterEach, before, describe, it } = require('node:test');
const { Redis } = require('../..');
const { clientFor, sentinelsFor, withProxy } = require('../support/fixtures');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const COUNT = { numberOfKeys: 1, lua: 'return redis.call("incrby", KEYS[1], ARGV[1])' };
const scripts = {
  count: COUNT,
  read: { numberOfKeys: 1, readOnly: true, lua: 'return redis.call("get", KEYS[1])' }
};

describe('scripts', () => {
  let server;
  let client;
  before(async () => {
    server = await startRedis();
    client = new Redis({ port: server.port, host: server.host, scripts });
  });
  afterEach(() => client.flushall());
  after(async () => {
    client.disconnect();
    await server.stop();
  });

  it('may have the name of any property of a pipeline, which keeps that property', async (t) => {
    const own = new Redis({ port: server.port, host: server.host });
    t.after(() => own.disconnect());
    const plain = own.pipeline();
    const names = [...Object.keys(plain), ...Object.getOwnPropertyNames(Object.getPrototypeOf(plain))].filter(
      (name) => !name.startsWith('_') && !(name in own)
    );
    assert.ok(names.includes('length') && names.includes('addBatch'));
    for (const name of names) {
      own.defineCommand(name, { numberOfKeys: 0, lua: 'return 7' });
      assert.equal(await own[name](), 7, name);
      for (const batch of [own.pipeline([['echo', 'a']]), own.multi([['echo', 'a']])])
        assert.deepEqual(await batch.exec(), [[null, 'a']], name);
    }
    assert.equal(own.pipeline().ping().length, 1);
  });

  /** Returns the number of times that the server has executed a command. */
  const calls = async (name) =>
    Number(
      new RegExp(`cmdstat_${name}:calls=(\\d+)`).exec(await server.cli('INFO', 'commandstats'))?.[1] ?? 0
    );

  it('are called with EVALSHA instead of EVAL', async () => {
    const fresh = client.duplicate();
    await server.cli('CONFIG', 'RESETSTAT');
    await Promise.all(Array.from({ length: 50 }, () => fresh.count('n', 1)));
    assert.equal(await calls('evalsha'), 50);
    assert.equal(await calls('eval'), 0);
    fresh.disconnect();
  });

  it('are inherited by duplicates, even if they were defined after construction', async () => {
    client.defineCommand('late', { numberOfKeys: 0, lua: 'return "late"' });
    const twin = client.duplicate();
    assert.equal(await twin.late(), 'late');
    assert.deepEqual(await twin.pipeline().late().exec(), [[null, 'late']]);
    twin.disconnect();
  });

  it('may be given as bytes, which reach the server unchanged', async (t) => {
    const lua = Buffer.from('return "\xe9"', 'latin1');
    const { client: own } = clientFor(
      t,
      { host: server.host, port: server.port },
      { scripts: { fromOption: { lua } } }
    );
    own.defineCommand('defined', { lua: new Uint8Array(lua) });
    const twin = own.duplicate();
    t.after(() => twin.disconnect());

    const expected = Buffer.from([0xe9]);
    for (const one of [own, twin]) {
      for (const name of ['fromOptionBuffer', 'definedBuffer']) {
        assert.deepEqual(await one[name](0), expected);
        await one.script('FLUSH');
        assert.deepEqual(await one[name](0), expected);
        for (const batch of [one.pipeline(), one.multi()])
          assert.deepEqual(await batch[name](0).exec(), [[null, expected]]);
      }
    }
  });

  it('are available through withOptions()', async () => {
    assert.equal(await client.withOptions({ retry: 'never' }).count('n', 5), 5);
  });

  it('are not added to other clients or their pipelines', () => {
    const other = new Redis({ lazyConnect: true });
    assert.equal(other.pipeline().count, undefined);
    assert.equal(other.count, undefined);
  });

  const WRONG = {
    'a number as lua': ['x', { lua: 1 }, /script 'x' needs a string or a Buffer as lua, not number/],
    'a missing definition': ['x', undefined, /script 'x' needs a string or a Buffer as lua, not undefined/],
    'a negative number of keys': ['x', { lua: '', numberOfKeys: -1 }, /numberOfKeys/],
    'the name of a client method': ['disconnect', { lua: '' }, /property of the client/]
  };
  for (const [title, [name, definition, message]] of Object.entries(WRONG)) {
    it(`throw for ${title}`, () => {
      assert.throws(() => client.defineCommand(name, definition), {
        code: 'ERR_REDIS_CONFIGURATION',
        message
      });
    });
  }

  it('are loaded only once on a connection', async (t) => {
    const own = clientFor(t, { host: server.host, port: server.port, scripts }).client;
    await own.config('RESETSTAT');
    await Promise.all([own.count('n', 1), own.count('n', 1)]);
    assert.equal(await own.count('n', 1), 3);
    assert.match(await own.info('commandstats'), /^cmdstat_script(\|load)?:calls=1,/m);
  });

  it('are retried only if they are read-only', async () => {
    const cut = client.duplicate({ retry: 'idempotent' });
    cut.on('error', () => undefined);
    await cut.set('k', 'v');
    const [id] = await Promise.all([cut.client('ID'), cut.read('k'), cut.count('n', 1)]);
    await server.cli('CLIENT', 'PAUSE', '60000', 'WRITE');
    const outcomes = Promise.allSettled([cut.read('k'), cut.count('n', 1), cut.read('k')]);
    await pollUntil(async () => cut.health().inFlight >= 3);
    await server.cli('CLIENT', 'KILL', 'ID', id);
    await server.cli('CLIENT', 'UNPAUSE');
    const [first, written, last] = await outcomes;
    assert.deepEqual([first.value, last.value], ['v', 'v']);
    assert.equal(written.reason.code, 'ERR_REDIS_MAYBE_EXECUTED');
    cut.disconnect();
  });
});

describe('a read-only script that is called while a WATCH is in flight', () => {
  const place = withProxy();

  it('is retried after a lost reply', async () => {
    const client = place.viaProxy({ scripts });
    client.on('error', () => undefined);
    await client.set('k', 'v');
    await client.read('k');
    // The reply to WATCH arrives, and the reply to the script is lost.
    place.proxy.cutAfterRequests(1);
    const [, value] = await Promise.all([client.watch('k'), client.read('k')]);
    assert.equal(value, 'v');
  });
});

describe('scripts and a failover', () => {
  it('keep their place among the commands that wait for a server that lacks them', async (t) => {
    const server = await startRedis();
    const client = new Redis({ host: server.host, port: server.port, scripts }).on('error', () => undefined);
    t.after(() => {
      client.disconnect();
      return server.stop();
    });
    await client.count('n', 1);
    const closed = nextEvent(client, 'close');
    server.kill();
    await closed;
    const replies = Promise.all([client.count('n', 5), client.get('n')]);
    await server.restart();
    assert.deepEqual(await replies, [5, '5']);
  });

  it('are loaded on the new master on first use', async (t) => {
    const deployment = await sentinelsFor(t);
    const { client } = clientFor(t, deployment, { scripts });
    assert.equal(await client.count('n', 1), 1);
    assert.deepEqual(await client.multi().count('n', 1).exec(), [[null, 2]]);
    const over = nextEvent(client, 'failover');
    await deployment.failover();
    await over;
    assert.equal(await client.count('n', 1), 3);
    assert.deepEqual(await client.pipeline().count('n', 1).get('n').exec(), [
      [null, 4],
      [null, '4']
    ]);
    assert.deepEqual(await client.multi().count('n', 1).exec(), [[null, 5]]);
  });
});
