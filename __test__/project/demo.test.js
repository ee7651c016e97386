// test: slow alone
'use strict';

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const path = require('node:path');
const { test } = require('node:test');
const { LONG } = require('../support/long-tests');

function runDemo(...args) {
  const clean = Object.entries(process.env).filter(([name]) => !/^(ENABLE_)?JAMBONES_REDIS_/.test(name));
  const script = path.join(__dirname, '../..', 'demo', 'index.js');
  const env = Object.fromEntries(clean);
  const { status, ...output } = spawnSync(process.execPath, [script, ...args], {
    env,
    timeout: 600_000,
    encoding: 'utf8'
  });
  return { code: status, ...output };
}

test('the apps of the demo keep working when the master is killed', () => {
  const { code, stdout, stderr } = runDemo('--seconds', '6', '--json');
  assert.ok(stdout, stderr);
  const { ok, accounting, failover, reads } = JSON.parse(stdout);
  assert.ok(failover.masterChanged, stderr);
  assert.ok(accounting.acknowledged > 0, stdout);
  assert.equal(accounting.unsettled, 0, stdout);
  // A helper repeats a write that the killed master has replicated, but not acknowledged.
  assert.equal(accounting.twiceInFlightAtFault, accounting.twice, stdout);
  // Replication is asynchronous, so writes that the killed master acknowledged may be lost.
  assert.equal(accounting.lostAcknowledgedBeforeFault, accounting.lost, stdout);
  assert.deepEqual(reads, { failed: {}, unsettled: 0, wrongAnswers: 0 });
  assert.equal(ok, accounting.lost + accounting.twice === 0, stdout);
  assert.equal(code, ok ? 0 : 1);
});

test('--compare shows both clients side by side in 80 columns', LONG, () => {
  const { code, stdout, stderr } = runDemo('--compare', '--seconds', '8');
  // The master may be stopped between the reply to a write and its replication, in either order.
  const [, lost, twice] = /^acknowledged writes lost +(\d+) .*\nexecuted twice +(\d+) /m.exec(stdout) ?? [];
  assert.equal(code, lost === '0' && twice === '0' ? 0 : 1, stdout + stderr);
  assert.match(stdout, /^all apps write again after +[\d.]+ m?s +never$/m);
  assert.match(stdout, /^commands without a reply +0 +[1-9][\d,]*$/m);
  const wide = stdout.split('\n').filter((line) => line.length > 80 && !/^Starting|^building/.test(line));
  assert.deepEqual(wide, []);
});
