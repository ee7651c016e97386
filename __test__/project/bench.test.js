// test: slow
'use strict';

const assert = require('node:assert/strict');
const { spawnSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { temporaryFolder } = require('../../scripts/servers/child-registry');

function check(flags, file) {
  const args = [require.resolve('../../bench'), ...flags.split(' '), '--rounds', '1', '--slice', '20'];
  return spawnSync(process.execPath, [...args, '--check', '--history', file], { encoding: 'utf8' });
}

it('bench --check fails only for a ratio that is worse than the recorded ones', () => {
  const file = path.join(temporaryFolder('bench-'), 'history.json');
  const ratios = { 'get64@10 throughput': 1e6, 'incrKey@50': 1e-6 };
  fs.writeFileSync(file, JSON.stringify([{ versions: 'Node 24.1.0', ratios }]));
  const { status, stdout, stderr } = check('--only get64@10$|^incrKey --clients redis-native,ioredis', file);
  assert.equal(status, 1, stderr);
  assert.match(stdout, /incrKey, 50 in flight .* [\d.]+x/);
  assert.deepEqual(stdout.match(/^FAILED: [^:]*/gm), ['FAILED: lost more than 20 %, get64@10 throughput']);
});

it('bench --check fails without a history, because it has compared nothing', () => {
  const { status, stdout, stderr } = check(
    '--only ^incrKey',
    path.join(temporaryFolder('bench-'), 'none.json')
  );
  assert.equal(status, 1, stderr);
  assert.deepEqual(stdout.match(/^FAILED: [^:]*/gm), ['FAILED: --check compared nothing']);
});
