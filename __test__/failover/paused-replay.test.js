'use strict';

// A hook pauses the master and requests a failover, but the leading Sentinel stops before it announces the promotion.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { LONG } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { pauseLeaderAfterPromotion } = require('./pause-leader');

/** Returns once the replay of an acknowledged SET waits on the paused master. */
async function replayOnPausedMaster(t) {
  const deployment = await sentinelsFor(t, { replicas: 1, downAfter: 60_000 });
  const { master } = deployment;
  const { client } = clientFor(t, deployment);
  const warnings = [];
  client.on('warning', ({ code, message }) => code === 'REDIS_PROMOTION_ABANDONED' && warnings.push(message));
  await client.ping();

  await master.cli('CLIENT', 'PAUSE', '60000', 'WRITE');
  const leader = await pauseLeaderAfterPromotion(deployment, client);
  await client.set('key', 'value');
  leader.kill();
  await pollUntil(async () => /flags=b .* cmd=set /.test(await master.cli('CLIENT', 'LIST')));
  return { client, master, warnings };
}

describe('a replay on a paused master', { concurrency: true }, () => {
  it('outlasts 15 seconds and a restart', LONG, async (t) => {
    const { client, master } = await replayOnPausedMaster(t);
    await sleep(16_000);
    master.kill();
    await master.exited;
    await master.start();

    assert.equal(await client.get('key'), 'value');
    assert.equal(client.stats().possiblyLostWrites, 0);
  });

  for (const close of ['quit', 'disconnect']) {
    it(`is reported as possibly lost after ${close}()`, async (t) => {
      const { client, warnings } = await replayOnPausedMaster(t);
      await Promise.all([new Promise((resolve) => client.once('end', resolve)), client[close]()]);
      assert.match(warnings.join('\n'), /^.* and 1 are possibly lost$/);
    });
  }
});
