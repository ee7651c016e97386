// test: quick
'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { test } = require('node:test');
const { clientFor, proxiesFor, sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { restartWith } = require('../support/restart-sentinel');

test('a Sentinel of an old deployment causes one warning and is ignored, even if it is first, nearest or the only one left', async (t) => {
  const [ours, old] = await Promise.all([
    sentinelsFor(t),
    sentinelsFor(t, { sentinels: 1, quorum: 1, replicas: 1 })
  ]);
  await old.failover();
  const promoted = await old.waitForMasterChange(old.master.port);
  await promoted.cli('SET', 'k', 'old, with a higher epoch');
  await ours.master.cli('SET', 'k', 'ours');
  const { natMap, setMode } = await proxiesFor(t, ours.sentinels);
  await setMode('delay', 100);
  const sentinels = [...old.sentinels, ...ours.sentinels].map(({ host, port }) => ({ host, port }));
  const { client } = clientFor(t, ours, { sentinels, natMap });
  const told = [];
  client.on('warning', ({ code, message }) => code === 'REDIS_SENTINEL_STRANGER' && told.push(message));
  assert.equal(await client.get('k'), 'ours');

  const [stranger] = old.sentinels;
  const statusOf = () => client.health().sentinels[0];
  stranger.kill();
  await pollUntil(() => !statusOf().names);
  await restartWith(stranger, promoted, 'sentinel config-epoch mymaster 1');
  await pollUntil(() => statusOf().names);

  await Promise.all([once(client, 'warning'), setMode('refuse')]);
  assert.equal(await client.getset('k', 'still'), 'ours');
  assert.equal(told.length, 1);
  assert.ok(told[0].startsWith(`Sentinel 127.0.0.1:${old.sentinels[0].port} reports`), told[0]);
});
