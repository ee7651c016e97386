// test: cli sensitive
'use strict';

// `failover`, if the Sentinels announce a new master that the command cannot reach for some time.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { SOON, writableMaster } = require('../failover/command-checks');
const { holdAnnouncement } = require('../failover/pause-leader');
const { sentinelsFor } = require('../support/fixtures');
const { LONG } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { inOneLine } = require('../support/run-command');
const { REQUEST, startBehindProxies, startWriter } = require('./failover-round');

const FAILOVER = ['failover', '--yes'];
const OPTIONS = { ...SOON, failoverTimeout: 20_000, priorities: [10, 100] };
/** Longer than the command waits for a promotion and then for two replies. */
const UNREACHABLE_MS = 9500;

describe('an announced master that confirms its role late', { concurrency: 2 }, () => {
  it('gets all writes, and the PINGs of the old master count as no loss', async (t) => {
    const deployment = await sentinelsFor(t, OPTIONS);
    const [selected] = deployment.replicas;
    await deployment.master.cli('CONFIG', 'SET', 'repl-ping-replica-period', 1);
    const countLost = startWriter(t, deployment);

    let reachableAt = 0;
    const { ended } = await startBehindProxies(t, deployment, FAILOVER, (command, server) => {
      if (command === REQUEST) reachableAt = performance.now() + UNREACHABLE_MS;
      return server === selected && performance.now() < reachableAt && 'request lost';
    });
    const { code, text } = await ended;
    assert.deepEqual([code, await countLost()], [0, 0], text);
  });

  it('stays the master if it lacks writes from after the pause, with a warning', LONG, async (t) => {
    const deployment = await sentinelsFor(t, OPTIONS);
    const { master, replicas } = deployment;
    let announce;
    let isCutOff = false;
    let isResumed = false;
    const { ended } = await startBehindProxies(t, deployment, FAILOVER, async (command, server) => {
      if (command === REQUEST) {
        isCutOff = true;
        announce = await holdAnnouncement(server, deployment.name);
      }
      isResumed ||= isCutOff && command === 'client unpause';
      return isCutOff && server === replicas[0] && 'request lost';
    });

    await pollUntil(() => isResumed);
    await master.cli('SET', 'lost', 'x'.repeat(100_000));
    await announce();
    await deployment.waitForMasterChange(master.port);
    isCutOff = false;

    const { code, text } = await ended;
    assert.match(inOneLine(text), /may be lost: \S+ was promoted without the last \d{6} bytes/);
    assert.equal(code, 1);
    assert.equal(await writableMaster(deployment), replicas[0]);
    assert.equal((await master.cli('ROLE'))[0], 'slave');
  });
});
