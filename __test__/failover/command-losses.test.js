// test: cli
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { Redis } = require('../..');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { REQUEST, startBehindProxies } = require('../changes/failover-round');
const { sentinelsFor } = require('../support/fixtures');
const { LONG } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { SOON, at } = require('./command-checks');

describe('redis-native failover, with a delay or a lost pause', () => {
  it('loses and fails no write with round trips of 300 ms', LONG, async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 3000, ...SOON });
    const map = [];
    for (const target of [...deployment.nodes, ...deployment.sentinels]) {
      const proxy = await startProxy({ target });
      t.after(() => proxy.stop());
      await proxy.setMode('delay', 150);
      map.push(`${at(target)}=${at(proxy)}`);
    }
    const sentinels = deployment.sentinels.map(({ host, port }) => ({ host, port }));
    const { name, password, sentinelPassword } = deployment;
    let outcome;
    const counting = [Redis, require('ioredis')].map(async (Client, key) => {
      const client = new Client({ sentinels, name, password, sentinelPassword });
      t.after(() => client.disconnect());
      let count = 0;
      await pollUntil(async () => assert.equal(await client.incr(key), ++count) ?? outcome);
    });
    const env = { ...deployment.env, JAMBONES_REDIS_NAT_MAP: map.join() };
    await Promise.all([
      ...counting,
      runCommand(['failover', '--yes'], { env }).then((ended) => (outcome = ended))
    ]);
    assert.equal(outcome.code, 0, outcome.stdout + outcome.stderr);
  });

  for (const isDemoted of [false, true])
    it(
      `reports lost writes if it stalls until after the ${isDemoted ? 'demotion' : 'promotion'}`,
      isDemoted ? LONG : {},
      async (t) => {
        const deployment = await sentinelsFor(t, { downAfter: 3000, ...SOON });
        const { child, ended } = await startBehindProxies(t, deployment, ['failover', '--yes'], (command) => {
          if (command === REQUEST) child.kill('SIGSTOP');
        });
        const promoted = await deployment.waitForMasterChange(deployment.master.port, { timeout: 60_000 });
        await deployment.master.cli('SET', 'lost', 'yes');
        await promoted.cli('SET', 'kept', 'x'.repeat(10_000));
        if (isDemoted) {
          // The old master has no replication offset until its full resynchronization has ended.
          await promoted.cli('CONFIG', 'SET', 'repl-diskless-sync-delay', 600);
          await deployment.master.cli('REPLICAOF', promoted.host, promoted.port);
        }
        child.kill('SIGCONT');
        const { code, text } = await ended;
        assert.match(inOneLine(text), /Acknowledged writes may be lost/);
        assert.equal(code, 1);
      }
    );

  it('reports possible loss if the master rejects the pause after the checks', async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 3000, ...SOON });
    let denied;
    const { shows, ended } = await startBehindProxies(t, deployment, ['failover', '--yes'], (command) => {
      if (command === REQUEST) denied = deployment.master.cli('ACL', 'SETUSER', 'default', '-client');
      return denied;
    });
    await shows(/all Sentinels report/);
    // The demotion closes the connections of the old master, maybe this one.
    const allowClient = () => deployment.master.cli('ACL', 'SETUSER', 'default', '+client');
    await pollUntil(() => allowClient().catch(() => false));
    const { code, text } = await ended;
    assert.match(inOneLine(text), /Acknowledged writes may be lost: .* rejected CLIENT PAUSE/);
    assert.equal(code, 1);
  });
});
