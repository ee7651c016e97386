// test: quick
'use strict';

const IDLE_MS = 100;
// The pool reads this when it is loaded.
require('../../lib/connection/durations').AUX_IDLE_TIMEOUT_MS = IDLE_MS;

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { clientFor, redisFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

it('an auxiliary connection is closed when it is idle, but not while it is reused', async (t) => {
  const server = await redisFor(t);
  // A blocking command with a time limit never uses the main connection.
  const limits = { blockingTimeout: 60_000, blockingTimeoutGrace: 60_000 };
  const { client } = clientFor(t, { host: server.host, port: server.port, ...limits });
  const popperIds = async () => (await client.client('LIST')).match(/^id=\d+(?= .* cmd=blpop)/gm) ?? [];

  const firstPop = client.blpop('jobs', 0);
  const secondPop = firstPop.then(() => client.blpop('jobs', 0)).catch((error) => error);
  await pollUntil(async () => (await popperIds()).length === 1);
  const ids = await popperIds();
  await client.rpush('jobs', 'first');
  await firstPop;

  await sleep(3 * IDLE_MS);
  assert.deepEqual(await popperIds(), ids);
  await client.rpush('jobs', 'second');
  assert.deepEqual(await secondPop, ['jobs', 'second']);

  await pollUntil(async () => (await popperIds()).length === 0);
});
