// test: download:servers
'use strict';

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { examine } = require('../support/examine');
const { sentinelsFor } = require('../support/fixtures');
const { namedServer } = require('../support/named-server');
const { pollUntil } = require('../support/poll-until');
const { reportOn, rowsIn } = require('./reports');

describe('doctor on Valkey 9.1', async () => {
  const { binary, skip } = await namedServer('valkey-9.1');

  it('the test of commands does not crash a replica that prefetches keys', { skip }, async (t) => {
    const args = ['io-threads 2', 'prefetch-batch-max-size 128'];
    const { replicas, env } = await sentinelsFor(t, { binary, replicas: 1, downAfter: 60_000, args });
    await replicas[0].cli('CONFIG', 'SET', 'io-threads-always-active', 'yes', 'replica-read-only', 'no');

    await examine(env);
    const stats = await replicas[0].cli('INFO', 'errorstats');
    assert.match(stats, /errorstat_EXECABORT/);
  });

  it('a replica counts once while it synchronizes over two channels', { skip }, async (t) => {
    const args = ['dual-channel-replication-enabled yes', 'repl-diskless-sync yes'];
    const { master, replicas, env } = await sentinelsFor(t, { binary, replicas: 1, downAfter: 60_000, args });

    // The snapshot takes a minute.
    await master.cli('EVAL', "for i = 1, 600 do redis.call('SET', i, string.rep('x', 4000)) end", 0);
    await master.cli('CONFIG', 'SET', 'rdb-key-save-delay', 100_000, 'rdbcompression', 'no');
    await replicas[0].cli('REPLICAOF', 'NO', 'ONE');
    await replicas[0].cli('REPLICAOF', master.host, master.port);
    await pollUntil(async () => (await master.cli('INFO', 'replication')).includes('type=main-channel'));

    const states = rowsIn(reportOn((await examine(env)).facts)).map((row) => row[2]);
    assert.deepEqual(states.slice(0, 2), ['0 of 1 replica online', 'syncing']);
  });
});
