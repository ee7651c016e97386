// test: quick
'use strict';

// A second blocking command has a connection of its own, and must still follow the commands before the first.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { clientFor, redisFor } = require('../support/fixtures');

/** No event marks a command that is not sent. One that overtakes has its reply within this time. */
const OVERTAKE_MS = 200;

for (const hasIdleConnection of [false, true])
  describe(`a second blocking command on ${hasIdleConnection ? 'an idle' : 'a new'} connection`, () => {
    /** Leaves the client with a write that the server has not executed, and a WAIT behind it. */
    async function behindPausedWrite(t, waitMs = 0) {
      const server = await redisFor(t);
      const { client } = clientFor(t, { host: server.host, port: server.port });
      await client.xadd('stream', '1-1', 'state', 'cancelled');
      const id = await client.client('ID');
      if (hasIdleConnection) await Promise.all([client.wait(0, 0), client.wait(0, 0)]);

      await server.cli('CLIENT', 'PAUSE', 60_000, 'WRITE');
      const written = client.del('stream');
      client.wait(1, waitMs);
      const read = (redis = client) => redis.xread('BLOCK', 10, 'STREAMS', 'stream', 0);
      const resume = () => sleep(OVERTAKE_MS).then(() => server.cli('CLIENT', 'UNPAUSE'));
      return { server, client, id, written, read, resume };
    }

    it('sees an earlier write', async (t) => {
      const { client, read, resume } = await behindPausedWrite(t);
      const [entries] = await Promise.all([read(), resume()]);
      assert.equal(entries, null);
      assert.match(await client.info('clients'), /connected_clients:2\b/);
    });

    it('sees an earlier write that is retried', async (t) => {
      const { server, id, read, resume } = await behindPausedWrite(t, 10);
      const [entries] = await Promise.all([read(), server.cli('CLIENT', 'KILL', 'ID', id).then(resume)]);
      assert.equal(entries, null);
    });

    it('fails at its deadline, and leaves the earlier write alone', async (t) => {
      const { client, written, read, resume } = await behindPausedWrite(t);
      await assert.rejects(read(client.withOptions({ deadline: 200 })), {
        code: 'ERR_REDIS_DEADLINE',
        executed: 'no',
        message: /earlier commands/
      });
      await resume();
      assert.equal(await written, 1);
    });

    it('is rejected when the client closes', async (t) => {
      const { client, read } = await behindPausedWrite(t);
      const entries = read();
      client.disconnect();
      await assert.rejects(entries, { code: 'ERR_REDIS_CLOSED', executed: 'no' });
    });
  });

it('a second blocking command does not wait for the first after a reconnection', async (t) => {
  const server = await redisFor(t);
  const { client } = clientFor(t, { host: server.host, port: server.port });
  const id = await client.client('ID');
  const read = (key) => client.xread('BLOCK', 0, 'STREAMS', key, 0);
  await client.xadd('filled', '1-1', 'state', 'new');

  // An auxiliary connection becomes idle while the main one has a paused write and a blocking command.
  const [onMain, onAux] = [client.wait(0, 0), read('empty')];
  await onMain;
  let auxId;
  while (!auxId) auxId = /^id=(\d+) .*cmd=xread/m.exec(await server.cli('CLIENT', 'LIST'))?.[1];
  await server.cli('CLIENT', 'PAUSE', 60_000, 'WRITE');
  client.set('k', 'v');
  const first = client.xread('BLOCK', 5000, 'STREAMS', 'empty', 0).catch(() => {});
  await Promise.all([onAux, server.cli('CLIENT', 'UNBLOCK', auxId)]);

  const second = read('filled');
  await server.cli('CLIENT', 'KILL', 'ID', id);
  await server.cli('CLIENT', 'UNPAUSE');
  assert.notEqual(await second, null);
  assert.equal(await Promise.race([first, sleep(0, 'still blocked')]), 'still blocked');
});

it('a second WAIT confirms no write that has yet to run', async (t) => {
  const server = await redisFor(t);
  const { client } = clientFor(t, { host: server.host, port: server.port });
  await client.ping();

  const written = client.set('large', Buffer.alloc(30e6)).then(() => 'written');
  client.blpop('none', 0);
  assert.equal(await Promise.race([written, client.wait(0, 0)]), 'written');
});
