'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { it } = require('node:test');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { pauseLeaderAfterPromotion } = require('./pause-leader');

const WRITE_COUNT = 48;
const MEBIBYTE = Buffer.alloc(2 ** 20);

it('an abandoned promotion loses no write that was in flight when the limit of 32 MiB was reached', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 1, downAfter: 10_000 });
  const { client } = clientFor(t, deployment);
  await client.ping();
  const leader = await pauseLeaderAfterPromotion(deployment, client);
  const over = once(client, 'failover');
  const writes = Array.from({ length: WRITE_COUNT }, (_, i) => client.set(`large:${i}`, MEBIBYTE));
  await writes[32];
  leader.kill();
  await Promise.all([over, ...writes]);
  assert.equal((await client.keys('large:*')).length, WRITE_COUNT);
  assert.equal(client.stats().possiblyLostWrites, 0);
});
