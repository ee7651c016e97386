// test: quick
'use strict';

// Some commands are sent after their call has returned. They must have the bytes from the time of the call.

const assert = require('node:assert/strict');
const { afterEach, beforeEach, describe, it } = require('node:test');
const { withClient } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

/** Calls a function with a Buffer, which is overwritten as soon as that function returns. */
function withReused(text, call) {
  const buffer = Buffer.from(text);
  const result = call(buffer);
  buffer.fill('?');
  return result;
}

describe('a Buffer may be reused', () => {
  let other;
  let client;
  withClient((own) => {
    other = own.client;
  });
  beforeEach(() => {
    client = other.duplicate().on('error', () => {});
    return client.flushall();
  });
  afterEach(() => client.disconnect());

  for (const [name, ...args] of [
    ['wait', 0, 100],
    ['blpop', 'none', 0]
  ])
    it(`behind ${name}`, async () => {
      client[name](...args);
      withReused('command', (value) => client.rpush('list', value));
      withReused('transaction', (value) => client.multi().rpush('list', value).exec());
      assert.deepEqual(await client.lrange('list', 0, -1), ['command', 'transaction']);
    });

  it('as the key of a blocking command that waits for a write', async () => {
    client.blpop('none', 0);
    client.rpush('jobs', 'job');
    assert.deepEqual(await withReused('jobs', (key) => client.blpop(key, 1)), ['jobs', 'job']);
  });

  it('as a key that is watched again after another transaction', async () => {
    await withReused('key', (key) => client.watch(key));
    await client.multi().set('elsewhere', 1).exec();
    await client.ping();
    await other.set('key', 'theirs');
    assert.equal(await client.multi().set('key', 'mine').exec(), null);
  });

  it('as the key of a scan that continues after a reconnection', async () => {
    await client.sadd(
      'set',
      Array.from({ length: 1000 }, (_, n) => `member ${n}`)
    );
    const [cursor] = await client.sscan('set', 0);
    await other.client('KILL', 'ID', await client.client('ID'));
    await client.ping();
    const [, members] = await withReused('set', (key) => client.sscan(key, cursor));
    assert.notDeepEqual(members, []);
  });

  it('in a script that the server has forgotten', async () => {
    client.defineCommand('first', { numberOfKeys: 0, lua: 'return ARGV[1]' });
    await client.first('');
    await other.script('FLUSH');
    assert.equal(await withReused('value', (value) => client.first(value)), 'value');
  });

  it('in a command that reconnectOnError sends again', async () => {
    await client.set('list', 'of another type');
    client.options.reconnectOnError = () => 2;
    await Promise.all([withReused('value', (value) => client.rpush('list', value)), client.del('list')]);
    assert.deepEqual(await client.lrange('list', 0, -1), ['value']);
  });

  it('as a channel whose subscription is postponed', async (t) => {
    const subscriber = other.duplicate({ enableOfflineQueue: false }).on('error', () => {});
    t.after(() => subscriber.disconnect());
    withReused('channel', (name) => subscriber.subscribe(name));
    await pollUntil(() => subscriber.mode === 'subscriber');
    assert.deepEqual(await other.pubsub('CHANNELS'), ['channel']);
  });

  it('in a transaction without a pipeline', async () => {
    client.multi({ pipeline: false });
    withReused('value', (value) => client.set('key', value));
    await client.exec();
    assert.equal(await client.get('key'), 'value');
  });
});
