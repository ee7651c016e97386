'use strict';

// Failures of steps that the client takes by itself, and of code that the application gives it.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const { Redis } = require('../..');
const { coreOf } = require('../../lib/client/handle');
const { clientFor, redisFor } = require('../support/fixtures');

async function connected(t, options) {
  const server = await redisFor(t);
  const { client, errors } = clientFor(t, { host: server.host, port: server.port }, options);
  await once(client, 'ready');
  return { server, client, errors };
}

/** Resolves when the client is ready again. */
function reconnect(client) {
  client.disconnect(true);
  return once(client, 'ready');
}

it('an invalid port that is assigned to the options throws, and the old one stays in use', async (t) => {
  const { server, client } = await connected(t);
  assert.throws(() => Object.assign(client.options, { port: 70_000 }), /port/);
  assert.equal(client.options.port, server.port);
  await reconnect(client);
  assert.equal(await client.ping(), 'PONG');
});

it('a connection name that the server rejects does not disturb a reconnection', async (t) => {
  const { client, errors } = await connected(t);
  client.options.connectionName = 'two words';
  await reconnect(client);
  assert.deepEqual([await client.client('GETNAME'), errors], [null, []]);
});

it('a script runs although SCRIPT LOAD is denied', async (t) => {
  const { server, client, errors } = await connected(t);
  await server.cli('ACL', 'SETUSER', 'default', '-script');
  client.defineCommand('count', { numberOfKeys: 1, lua: "return redis.call('INCR', KEYS[1])" });
  assert.deepEqual([await client.count('n'), await client.count('n'), errors], [1, 2, []]);
});

it('an override of sendCommand that throws fails only that command of a pipeline', async (t) => {
  const { client } = await connected(t);
  const refusal = new Error('DEL is not allowed');
  client.sendCommand = (command) => {
    if (command.name === 'del') throw refusal;
    return Redis.prototype.sendCommand.call(client, command);
  };
  const results = await client.pipeline().set('k', 'v').del('k').get('k').exec();
  assert.deepEqual(results, [[null, 'OK'], [refusal], [null, 'v']]);
});

it('with sharedWatch: false, calls that fail offline leave no watch, and emit no error', async (t) => {
  const { server, client, errors } = await connected(t, { sharedWatch: false, enableOfflineQueue: false });
  const count = () => client.multi().incr('n').exec();
  await client.watch('n');

  const ready = reconnect(client);
  for (const call of [count, count, () => client.watch('n')])
    await assert.rejects(call(), { code: 'ERR_REDIS_OFFLINE' });
  await ready;

  await server.cli('SET', 'n', 5);
  assert.deepEqual([await count(), errors], [[[null, 6]], []]);
});

it('with sharedWatch: false, calls that time out leave no watch, and emit no error', async (t) => {
  const { server, client, errors } = await connected(t, { sharedWatch: false });
  const impatient = client.withOptions({ deadline: 50 });
  await client.watch('n');

  server.pause();
  await assert.rejects(impatient.multi().get('n').exec(), { code: 'ERR_REDIS_DEADLINE' });
  await assert.rejects(impatient.watch('n'), { code: 'ERR_REDIS_DEADLINE' });
  server.resume();

  await client.unwatch();
  await server.cli('SET', 'n', 5);
  assert.deepEqual([await client.multi().incr('n').exec(), errors], [[[null, 6]], []]);
});

it('without a second connection, a rejected SELECT behind a blocking command keeps the database', async (t) => {
  const { client, errors } = await connected(t);
  await Promise.all([client.set('k', 'v'), client.config('SET', 'maxclients', 1)]);
  const [, before, , after] = await Promise.all([
    client.blpop('jobs', 0.2),
    client.get('k'),
    assert.rejects(client.select(99), /out of range/),
    client.get('k')
  ]);
  assert.deepEqual([before, after, await client.get('k'), errors], ['v', 'v', 'v', []]);
});

// Only a panic makes these methods of the addon throw.
describe('a failure of the addon settles', () => {
  function breakMethod(client, name) {
    coreOf(client).router.main.native[name] = () => {
      throw new Error('a panic');
    };
  }

  it('a large command', async (t) => {
    const { client } = await connected(t);
    breakMethod(client, 'submitLarge');
    await assert.rejects(client.set('k', Buffer.alloc(4_000_000)), { code: 'ERR_REDIS_INTERNAL' });
  });

  it('a transaction that waits for another one', async (t) => {
    const { client } = await connected(t);
    await Promise.all([client.watch('a'), client.watch('b')]);
    breakMethod(client, 'decide');
    const [first, second] = await Promise.allSettled(
      ['a', 'b'].map((key) => client.multi().incr(key).exec())
    );
    assert.deepEqual([first.value, second.reason?.code], [[[null, 1]], 'ERR_REDIS_INTERNAL']);
  });
});
