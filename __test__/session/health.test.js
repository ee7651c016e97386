// test: quick
'use strict';

const { it } = require('node:test');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

it('health() of an idle client shows that a standalone Redis hangs, and that it has recovered', async (t) => {
  const redis = await startRedis();
  t.after(() => redis.stop());
  const { client } = clientFor(t, { host: redis.host, port: redis.port, suspectAfter: 200 });
  await client.ping();
  redis.pause();
  await pollUntil(() => client.health().state === 'suspect');
  redis.resume();
  await pollUntil(() => client.health().state === 'ready');
});
