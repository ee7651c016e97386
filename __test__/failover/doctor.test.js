'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { runCommand } = require('../support/run-command');
const { startCommand } = require('../support/start-command');

test('doctor shows a failover as it happens, and measures one', { timeout: 120_000 }, async (t) => {
  // `down-after-milliseconds` keeps its usual value, because Sentinels connect to a new master only once a
  // second.
  const deployment = await startSentinelDeployment({ password: 'data', sentinelPassword: 'watch' });
  t.after(() => deployment.stop());
  const { child, shows, ended } = startCommand(['doctor', '--watch'], deployment.env);
  t.after(() => child.kill('SIGKILL'));
  await shows(/^server +role .* master +2 of 2 replicas online.*^Watching.*Z ready: /ms);

  const { code, stdout, stderr } = await runCommand(['doctor', '--failover', '--yes', '--json'], {
    env: deployment.env
  });
  assert.equal(stderr, '');
  const { failover } = JSON.parse(stdout);
  assert.notEqual(code, 2, stdout);
  assert.equal(failover.problem, undefined);
  assert.deepEqual([failover.lost, failover.repeated], [0, 0], stdout);
  assert.ok(failover.acknowledged > 0 && failover.outage > 0);
  assert.equal(failover.way, 'held', 'no client loses a write');
  assert.ok(failover.waited > 0);
  assert.notEqual(failover.from, failover.to);

  await shows(/failover: 127\.0\.0\.1:\d+ -> 127\.0\.0\.1:\d+/);
  await shows(/Z Sentinel \S+ reports \S+ flags \S*failover_in_progress\S* epoch \d+, failover: \w+/);
  await shows(/Z Sentinel \S+ reports \S+, flags master, epoch [1-9]/);
  child.kill('SIGINT');
  assert.equal(typeof (await ended).code, 'number', 'the process exits by itself');
  const master = await deployment.masterNode();
  assert.deepEqual(await master.cli('KEYS', 'jambonz:doctor:*'), [], 'the test keys are deleted');
});
