'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { eventually } = require('../support/next-event');

it('with sharedWatch: false, a failover ends a watch with one null', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 1, sentinels: 1 });
  const [promoted] = deployment.replicas;
  const { client } = clientFor(t, deployment, { sharedWatch: false });
  const count = () => client.multi().incr('n').exec();

  await client.watch('first');
  await Promise.all([
    eventually(client, 'node', (node) => node.endsWith(`:${promoted.port}`)),
    deployment.failover()
  ]);
  await client.watch('k');
  assert.equal(await count(), null);

  await client.set('k', 'changed');
  assert.deepEqual(await count(), [[null, 1]]);
});
