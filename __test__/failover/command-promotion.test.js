// test: cli
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { sentinelsFor } = require('../support/fixtures');
const { LONG } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { inOneLine, runCommand } = require('../support/run-command');
const { startCommand } = require('../support/start-command');
const { SOON, WRITABLE_WITHIN_MS, at, writableMaster } = require('./command-checks');

const deploymentFor = (t, options) =>
  sentinelsFor(t, { password: 'data', sentinelPassword: 'watch', downAfter: 30_000, ...options });
const change = ({ env }, ...args) => runCommand(['failover', '--yes', ...args], { env });

describe('redis-native failover', { concurrency: true }, () => {
  it('promotes the replica of --to, and restores its priority', async (t) => {
    const deployment = await deploymentFor(t, SOON);
    const old = await deployment.masterNode();
    const wanted = deployment.nodes.filter((node) => node !== old).at(-1);
    for (const [to, refusal] of [
      [at(old), /is already the master/],
      ['10.9.9.9', /10\.9\.9\.9:6379 is not a replica that can be promoted/],
      ['a b', /--to must be HOST:PORT, not "a b"/]
    ])
      assert.match(inOneLine((await change(deployment, '--to', to)).stderr), refusal);
    const { code, stdout, stderr } = await change(deployment, '--to', at(wanted), '--json');
    assert.equal(stderr, '');
    const { from, to, waited, notes } = JSON.parse(stdout);
    assert.deepEqual({ code, from, to, notes }, { code: 0, from: at(old), to: at(wanted), notes: [] });
    assert.ok(waited > 0 && waited < WRITABLE_WITHIN_MS);
    assert.equal(await writableMaster(deployment), wanted);
    for (const node of deployment.nodes) {
      assert.deepEqual(await node.cli('CONFIG', 'GET', 'replica-priority'), ['replica-priority', '100']);
    }
    await deployment.waitUntilReady();
  });

  it('can be repeated before the Sentinels have refreshed their data', LONG, async (t) => {
    const deployment = await deploymentFor(t);
    for (let i = 0; i < 3; i++) {
      const old = await deployment.masterNode();
      const { code, stderr } = await change(deployment);
      assert.equal(code, 0, stderr);
      assert.notEqual(await writableMaster(deployment), old);
    }
  });

  it('restores the priority even if it is killed', async (t) => {
    const deployment = await deploymentFor(t);
    const old = await deployment.masterNode();
    const wanted = deployment.nodes.filter((node) => node !== old).at(-1);
    const { child, shows, ended } = startCommand(['failover', '--yes', '--to', at(wanted)], deployment.env);
    await shows(/read the replica-priority/);
    assert.deepEqual(await wanted.cli('CONFIG', 'GET', 'replica-priority'), ['replica-priority', '1']);
    child.kill('SIGKILL');
    await ended;
    await pollUntil(async () => (await wanted.cli('CONFIG', 'GET', 'replica-priority'))[1] === '100');
    assert.equal(await writableMaster(deployment), old);
  });

  it('completes a started failover despite SIGINT, SIGTERM and SIGHUP', async (t) => {
    const deployment = await deploymentFor(t, SOON);
    const old = await deployment.masterNode();
    const { child, shows, ended } = startCommand(['failover', '--yes'], deployment.env);
    await shows(/writes are paused/);
    for (const signal of /** @type {NodeJS.Signals[]} */ (['SIGINT', 'SIGTERM', 'SIGHUP']))
      child.kill(signal);
    const { code, text } = await ended;
    assert.equal(code, 0, text);
    assert.notEqual(await writableMaster(deployment), old);
    await deployment.waitUntilReady();
  });

  it('leaves a writable master if it is killed', async (t) => {
    const deployment = await deploymentFor(t, SOON);
    const { child, shows, ended } = startCommand(['failover', '--yes'], deployment.env);
    await shows(/is master/);
    child.kill('SIGKILL');
    await ended;
    await writableMaster(deployment);
  });
});
