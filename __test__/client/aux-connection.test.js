'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const net = require('node:net');
const { afterEach, beforeEach, describe, it } = require('node:test');
const { Redis } = require('../..');
const { startRedis } = require('../../scripts/servers/redis-server');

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
