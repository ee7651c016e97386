'use strict';

// While a command blocks, the other commands of its client use a second connection.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { it } = require('node:test');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { pauseLeaderAfterPromotion } = require('./pause-leader');
const { pollUntil } = require('../support/poll-until');

/**
 * Writes twice to a promoted replica that the Sentinels then abandon, so that the client replays both writes on
 * the old master. On two connections, the second write would overtake the first, which is long.
 */
async function assertReplayedInOrder(t, { before = () => {}, between }) {
  const deployment = await sentinelsFor(t, { replicas: 1, downAfter: 10_000 });
  const { master, replicas } = deployment;
  const { client } = clientFor(t, deployment);
  await client.ping();
  const started = before(client);
  await client.ping();
  const leader = await pauseLeaderAfterPromotion(deployment, client);
  const over = once(client, 'failover');
  await client.set('k', 'old'.repeat(1e6));
  await between({ client, promoted: replicas[0], started });
  await client.set('k', 'new');
  leader.kill();
  await over;
  await pollUntil(async () => /cmdstat_set:calls=2,/.test(await master.cli('INFO', 'commandstats')));
  assert.equal(await master.cli('GETRANGE', 'k', 0, 2), 'new');
}

const block = (client) => client.xread('BLOCK', 0, 'STREAMS', 'stream', 0);

it('writes before and after the start of a blocking command are replayed in call order', (t) =>
  assertReplayedInOrder(t, { between: ({ client }) => void block(client).catch(() => {}) }));

it('writes before and after the end of a blocking command are replayed in call order', (t) =>
  assertReplayedInOrder(t, {
    before: block,
    between: ({ promoted, started }) =>
      Promise.all([started, promoted.cli('XADD', 'stream', '1-1', 'f', 'v')])
  }));
