'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { clientFor, redisFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

it('with RESP3, a subscription just before a blocking pop is restored', async (t) => {
  const server = await redisFor(t);
  const { client } = clientFor(t, { host: server.host, port: server.port, protocol: 3 });
  const subscribed = client.subscribe('news');
  client.blpop('jobs', 0);
  await subscribed;
  await pollUntil(async () => /blocked_clients:1/.test(await server.cli('INFO', 'clients')));

  const message = nextEvent(client, 'message');
  await server.cli('CLIENT', 'KILL', 'TYPE', 'pubsub');
  await pollUntil(() => server.cli('PUBLISH', 'news', 'text'), { timeout: 20_000 });
  assert.equal(await message, 'news');
});
