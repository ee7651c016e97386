// test: cli sensitive
'use strict';

// `failover` keeps the writes paused while the selected replica may still be promoted, and no longer.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { watchSentinels } = require('../../scripts/servers/sentinel-events');
const { SOON, WRITABLE_WITHIN_MS } = require('../failover/command-checks');
const { sentinelsFor } = require('../support/fixtures');
const { startCommand } = require('../support/start-command');
const { startWriter } = require('./failover-round');

const OPTIONS = { ...SOON, downAfter: 10_000, failoverTimeout: 20_000, priorities: [10, 100] };
const STALL_MS = 3500;

/** Starts the command, and resolves when a Sentinel has selected the replica. */
async function untilSelection(t, deployment) {
  const watch = await watchSentinels(deployment);
  t.after(() => watch.close());
  const command = startCommand(['failover', '--yes'], deployment.env);
  t.after(() => command.child.kill('SIGKILL'));

  const { sentinel } = await watch.first(({ channel }) => channel === '+selected-slave');
  const leader = deployment.sentinels.find(({ port }) => port === sentinel);
  return { command, leader, replica: deployment.replicas[0] };
}

describe('a failover that is disturbed before the promotion', { concurrency: true }, () => {
  it('loses no write if the replica stalls', async (t) => {
    const deployment = await sentinelsFor(t, OPTIONS);
    const countLost = startWriter(t, deployment);
    const { command, replica } = await untilSelection(t, deployment);
    replica.pause();
    await sleep(STALL_MS);
    replica.resume();

    const { code, text } = await command.ended;
    assert.deepEqual([code, await countLost()], [0, 0], text);
  });

  for (const victim of ['replica', 'leader']) {
    it(`resumes the writes soon if the ${victim} dies`, async (t) => {
      const deployment = await sentinelsFor(t, OPTIONS);
      const { command, ...servers } = await untilSelection(t, deployment);
      servers[victim].kill();
      await command.shows(/writes are paused at/);

      const start = performance.now();
      await deployment.master.cli('SET', 'written', 'yes');
      const waited = performance.now() - start;
      assert.ok(waited < WRITABLE_WITHIN_MS, `a write took ${waited} ms`);
    });
  }
});
