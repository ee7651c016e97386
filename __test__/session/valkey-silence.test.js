// test: download:servers
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { clientFor, proxiesFor, redisFor } = require('../support/fixtures');
const { namedServer } = require('../support/named-server');
const { pollUntil } = require('../support/poll-until');

describe('a silent connection to Valkey 9.1', { concurrency: true }, async () => {
  const { binary, skip } = await namedServer('valkey-9.1');
  const open = (t, { host, port }, options) => clientFor(t, { host, port, commandTimeout: 30_000 }, options);

  it('is replaced if it is dead, also after a transaction', { skip }, async (t) => {
    const [proxy] = (await proxiesFor(t, [await redisFor(t, { binary })])).proxies;
    const { client } = open(t, proxy);
    await client.multi().set('key', 'value').exec();

    proxy.faultFor = () => {
      proxy.faultFor = undefined;
      return { until: new Promise(() => {}) };
    };
    assert.equal(await client.get('key'), 'value');
  });

  for (const rules of ['+@all', '+@all -@dangerous']) {
    it(`gets the replies to a large batch after a pause, with ${rules}`, { skip }, async (t) => {
      const server = await redisFor(t, { binary, users: [`user app on >secret ~* ${rules}`] });
      const [proxy] = (await proxiesFor(t, [server])).proxies;
      const { client, errors } = open(t, proxy, {
        username: 'app',
        password: 'secret',
        heartbeatInterval: 100
      });
      const id = await client.client('ID');

      await server.cli('CLIENT', 'PAUSE', 60_000, 'WRITE');
      const lengths = Array.from({ length: 60 }, (_, i) => i + 1);
      const pushes = lengths.map(() => client.rpush('list', 'v'.repeat(900)));
      // When the client checks the connection from a second one, its heartbeat waits behind the batch.
      await pollUntil(() => proxy.accepted > 1);
      await server.cli('CLIENT', 'UNPAUSE');

      assert.deepEqual(await Promise.all(pushes), lengths);
      assert.equal(await client.client('ID'), id);
      assert.deepEqual(errors, []);
    });
  }
});
