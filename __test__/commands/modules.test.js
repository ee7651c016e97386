// test: quick
'use strict';

// The test servers have no modules, so built-in commands run under the names of module commands.

const assert = require('node:assert/strict');
const { after, afterEach, before, describe, it } = require('node:test');
const { Command } = require('../..');
const { IDEMPOTENT, WRITE, deliveryFlags } = require('../../lib/commands/delivery');
const { keyPositions } = require('../../lib/commands/key-positions');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientGroup } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');

const RENAMED = { GET: 'JSON.GET', STRLEN: 'FT.SEARCH', INCR: 'JSON.NUMINCRBY', DECR: 'OTHER.READ' };

describe('commands of modules', () => {
  let server;
  let proxy;
  const { create, disconnectAll } = clientGroup();
  const connect = (options) => create({ host: proxy.host, port: proxy.port, ...options });
  before(async () => {
    const args = Object.entries(RENAMED).map(([from, to]) => `rename-command ${from} ${to}`);
    server = await startRedis({ args });
    proxy = await startProxy({ target: server });
    await server.cli('SET', 'doc', '{}');
  });
  afterEach(disconnectAll);
  after(() => Promise.all([proxy.stop(), server.stop()]));

  it('are retried after a lost reply if they read, and rejected if they write or are unknown', async () => {
    const client = connect();
    await client.ping();
    await proxy.setMode('cut-before-reply');
    const results = Promise.allSettled([
      client.call('JSON.GET', 'doc'),
      client.call('FT.SEARCH', 'doc'),
      client.pipeline().call('JSON.GET', 'doc').call('json.get', 'none').exec(),
      client.multi().call('JSON.GET', 'doc').exec(),
      client.call('JSON.NUMINCRBY', 'n'),
      client.call('OTHER.READ', 'n')
    ]);
    await nextEvent(client, 'close');
    await proxy.setMode('pass');
    const [found, missing] = ['{}', null].map((value) => [null, value]);
    assert.deepEqual(
      (await results).map(({ value, reason }) => value ?? reason.code),
      ['{}', 2, [found, missing], [found], 'ERR_REDIS_MAYBE_EXECUTED', 'ERR_REDIS_MAYBE_EXECUTED']
    );
  });

  it('are answered while the server refuses writes, if they read another key', async (t) => {
    const client = connect();
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', '1');
    t.after(() => server.cli('CONFIG', 'SET', 'min-replicas-to-write', '0'));
    const write = client.call('JSON.NUMINCRBY', 'held');
    // The second read is issued after the refusal has arrived.
    for (let i = 0; i < 2; i++) assert.equal(await client.call('JSON.GET', 'doc'), '{}');
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', '0');
    assert.equal(await write, 1);
  });

  it('get no key prefix and no methods, as in ioredis', async () => {
    const client = connect({ keyPrefix: 'app:' });
    assert.equal(await client.call('JSON.GET', 'doc'), '{}');
    assert.deepEqual(new Command('json.get', ['doc']).getKeys(), []);
    assert.equal(client['json.get'], undefined);
    assert.ok(!client.getBuiltinCommands().includes('json.get'));
  });
});

describe('the flags and keys of module commands', () => {
  /** @param {string} line @returns {string} `read` or `write`, followed by the keys */
  function classify(line) {
    const args = line.split(' ');
    const kind = { [IDEMPOTENT]: 'read', [WRITE]: 'write' }[
      deliveryFlags(args[0], args) & (IDEMPOTENT | WRITE)
    ];
    return [kind, ...keyPositions(args[0], args).map((at) => args[at])].join(' ');
  }
  const check = (expected) =>
    assert.deepEqual(
      Object.fromEntries(Object.keys(expected).map((line) => [line, classify(line)])),
      expected
    );

  it('follow the syntax of each module', () =>
    check({
      'json.mget a b $': 'read a b',
      'json.debug MEMORY a $': 'read a',
      'json.mset a $ 1 b $ 2': 'write a b',
      'json.arrpop a': 'write a',
      'ft.sugget a pre': 'read a',
      'ts.range a - +': 'read a',
      'ts.nrange 2 a b - +': 'read a b',
      'ts.createrule a b AGGREGATION avg 10': 'write a b',
      'bf.mexists a x y': 'read a',
      'cf.count a x': 'read a',
      'cms.query a x': 'read a',
      'cms.merge a 2 b c WEIGHTS 1 2': 'write a b c',
      'topk.list a': 'read a',
      'tdigest.quantile a 0.5': 'read a',
      'tdigest.merge a 1 b OVERRIDE': 'write a b',
      'vsim a ELE x': 'read a'
    }));

  it('have no keys if the command reaches data that its arguments do not name', () =>
    check({
      'ft.search index *': 'read',
      'ft.aggregate index *': 'read',
      'ft.dropindex index DD': 'write',
      'ts.mrange - + FILTER a=b': 'read',
      'ts.mget FILTER a=b': 'read',
      'ts.add a * 1': 'write'
    }));

  it('do not allow a retry of commands that change state although their module flags them as reads', () =>
    check({
      'ft.cursor READ index 7': 'write',
      'ft.config SET TIMEOUT 1': 'write',
      'ft.config GET TIMEOUT': 'read',
      'cf.compact a': 'write'
    }));
});
