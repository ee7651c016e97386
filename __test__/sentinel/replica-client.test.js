// test: quick
'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { QUICK_SENTINELS, clientFor, sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

test('a replica client reads what the master wrote and refuses writes at once', async (t) => {
  const deployment = await sentinelsFor(t, { password: 'secret' });
  const master = clientFor(t, deployment).client;
  const replica = master.replica();
  t.after(() => replica.disconnect());
  await master.set('seen', 'by the replica');
  await pollUntil(async () => (await replica.get('seen')) === 'by the replica');
  assert.equal((await replica.call('ROLE'))[0], 'slave');
  await assert.rejects(replica.set('seen', 'x'), { name: 'ReplyError', code: 'READONLY' });
});

test('a replica client leaves a hung replica that the Sentinels report as down', async (t) => {
  const deployment = await sentinelsFor(t, { ...QUICK_SENTINELS, replicas: 2, sentinels: 1, quorum: 1 });
  const { client } = clientFor(t, deployment, { role: 'slave', commandDeadline: 20_000 });
  await pollUntil(async () => (await client.call('ROLE'))[0] === 'slave');

  const portOfNode = async () => Number((await client.config('GET', 'port'))[1]);
  const port = await portOfNode();
  deployment.replicas.find((replica) => replica.port === port).pause();
  const other = deployment.replicas.find((replica) => replica.port !== port);
  await pollUntil(async () => (await portOfNode()) === other.port);
});
