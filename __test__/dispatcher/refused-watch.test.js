// test: quick
'use strict';

// Apps repeat a watched transaction while it returns null, so a lasting refusal must end that loop with an error.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { clientFor, redisFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { isServerOlderThan } = require('../support/server-version');

const FILL = "for i = 1, 3000 do redis.call('SET', i, string.rep('x', 2000)) end";

/** Each makes the server refuse writes for at least a minute. A server cannot replicate from itself. */
const REFUSALS = {
  NOREPLICAS: (server) => server.cli('CONFIG', 'SET', 'min-replicas-to-write', 1),
  READONLY: (server) => server.cli('REPLICAOF', server.host, server.port),
  async MASTERDOWN(server) {
    await server.cli('CONFIG', 'SET', 'replica-read-only', 'no');
    await server.cli('CONFIG', 'SET', 'replica-serve-stale-data', 'no');
    await server.cli('REPLICAOF', server.host, server.port);
  },
  async LOADING(server, t) {
    const master = await redisFor(t, { args: ['rdbcompression no'] });
    await master.cli('EVAL', FILL, 0);
    await server.cli('CONFIG', 'SET', 'replica-read-only', 'no');
    await server.cli('CONFIG', 'SET', 'key-load-delay', 20_000);
    await server.cli('CONFIG', 'SET', 'loading-process-events-interval-bytes', 1024);
    await server.cli('REPLICAOF', master.host, master.port);
    await pollUntil(async () => /^loading:1/m.test(await server.cli('INFO', 'persistence')));
  }
};

describe('a watched transaction', { concurrency: true }, () => {
  for (const [code, refuse] of Object.entries(REFUSALS)) {
    it(`returns null at first, and fails if ${code} lasts`, { timeout: 45_000 }, async (t) => {
      if (code === 'LOADING' && (await isServerOlderThan('7')))
        return t.skip('not applicable: Redis 6 cannot be made to reply often while it loads');
      const server = await redisFor(t);
      const { client } = clientFor(t, { host: server.host, port: server.port });
      await client.ping();
      await refuse(server, t);
      const attempt = async () => {
        await client.watch('k');
        return client.multi().set('k', 'v').exec();
      };
      assert.equal(await attempt(), null);
      await assert.rejects(
        pollUntil(async () => (await attempt()) !== null),
        { code }
      );
    });
  }
});
