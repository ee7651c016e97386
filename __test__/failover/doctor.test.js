'use strict';

const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const path = require('node:path');
const { test } = require('node:test');
const { adopt } = require('../../scripts/servers/child-registry');
const { pollUntilNo } = require('../../scripts/servers/poll');
const { startCluster } = require('../../scripts/servers/sentinel-cluster');
const { runCommand } = require('../support/run-command');

const ROOT = path.join(__dirname, '../..');

test('doctor shows a failover as it happens, and measures one', async (t) => {
  // With the usual `down-after`: Sentinels connect to a new master only once a second.
  const cluster = await startCluster({ password: 'data', sentinelPassword: 'watch' });
  t.after(() => cluster.stop());
  const watch = spawn(process.execPath, [path.join(ROOT, 'cli/redis-native.js'), 'doctor', '--watch'], {
    env: { ...process.env, ...cluster.env },
    stdio: ['ignore', 'pipe', 'inherit']
  });
  adopt(watch);
  t.after(() => watch.kill('SIGKILL'));
  let shown = '';
  watch.stdout.on('data', (chunk) => {
    shown += chunk;
  });
  const seen = (/** @type {RegExp} */ pattern) =>
    pollUntilNo(async () => (pattern.test(shown) ? undefined : shown), {
      timeout: 20_000,
      what: `no ${pattern}`
    });
  await seen(/Z ready: /);

  const { code, stdout, stderr } = await runCommand(['doctor', '--failover', '--yes', '--json'], {
    env: cluster.env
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

  await seen(/failover: 127\.0\.0\.1:\d+ -> 127\.0\.0\.1:\d+, used before it was announced/);
  assert.match(shown, /Z Sentinel \S+ names \S+ flags \S*failover_in_progress\S* epoch \d+, failover: \w+/);
  await seen(/Z Sentinel \S+ names \S+, flags master, epoch [1-9]/);
  watch.kill('SIGINT');
  const [exitCode] = await once(watch, 'exit');
  assert.notEqual(exitCode, null, 'it ends by itself');
  const master = await cluster.masterNode();
  assert.deepEqual(await master.cli('KEYS', 'jambonz:doctor:*'), [], 'the canary is gone');
});
