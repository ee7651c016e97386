'use strict';

// While a command blocks, the other commands of its client use a second connection.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { it } = require('node:test');
const { clientFor, clusterFor } = require('../chaos/test-kit');
const { pollUntil } = require('../support/poll-until');

it('writes before and after the end of a blocking command are replayed in call order', async (t) => {
  const cluster = await clusterFor(t, { replicas: 1, downAfter: 10_000 });
  const { master, name } = cluster;
  const [leader] = cluster.sentinels;
  const [promoted] = cluster.replicas;
  const { client } = clientFor(t, cluster);
  await client.ping();
  const entry = client.xread('BLOCK', 0, 'STREAMS', 'stream', 0);
  await client.ping();
  // The leader cannot announce the promotion while it is stopped.
  const followed = once(client, 'node').then(() => leader.pause());
  await Promise.all([followed, leader.cli('SENTINEL', 'FAILOVER', name)]);
  const over = once(client, 'failover');
  // On two connections, a short write would overtake this one.
  await client.set('k', 'old'.repeat(1e6));
  await promoted.cli('XADD', 'stream', '1-1', 'field', 'value');
  await entry;
  await client.set('k', 'new');
  leader.kill();
  await over;
  await pollUntil(async () => /cmdstat_set:calls=2,/.test(await master.cli('INFO', 'commandstats')));
  assert.equal(await master.cli('GETRANGE', 'k', 0, 2), 'new');
});
