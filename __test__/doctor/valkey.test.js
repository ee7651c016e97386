'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { findRedis } = require('../../scripts/servers/redis-binary');
const { examine } = require('../support/examine');
const { sentinelsFor } = require('../support/fixtures');

const SKIP_REASON = 'not applicable: the settings are those of Valkey 9.1';

async function hasSettings() {
  const { flavour, version } = await findRedis();
  return flavour === 'valkey' && Number.parseFloat(version) >= 9.1;
}

it('the test of commands does not crash a replica that prefetches keys', async (t) => {
  if (!(await hasSettings())) return t.skip(SKIP_REASON);
  const args = ['io-threads 2', 'prefetch-batch-max-size 128'];
  const { replicas, env } = await sentinelsFor(t, { replicas: 1, downAfter: 60_000, args });
  await replicas[0].cli('CONFIG', 'SET', 'io-threads-always-active', 'yes', 'replica-read-only', 'no');

  await examine(env);
  const stats = await replicas[0].cli('INFO', 'errorstats');
  assert.match(stats, /errorstat_EXECABORT/);
});
