'use strict';

// `redis-cli --rdb` connects as a replica without a port, and the Sentinels keep it in their list.

const assert = require('node:assert/strict');
const net = require('node:net');
const { it } = require('node:test');
const { connect, replicasAt } = require('../../cli/connection/instance');
const { describeOld } = require('../../cli/deployment/old-redis');
const { findRedis } = require('../../scripts/servers/redis-binary');
const { examine } = require('../support/examine');
const { redisFor, sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { reportOn, rowsIn } = require('./reports');

const at = ({ host, port }) => `${host}:${port}`;

it('a backup does not count as a replica, neither while it runs nor afterwards', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 1, downAfter: 60_000, periods: { info: 200 } });
  const { master, replicas, sentinels, name, env } = deployment;
  const summary = async () => {
    const { facts, survives, findings } = await examine(env);
    const unchecked = findings.find(({ id }) => id === 'failover-unchecked')?.text;
    const rows = rowsIn(reportOn(facts));
    return { survives, unchecked, state: rows[0][2], rowCount: rows.length };
  };
  const before = await summary();
  assert.equal(before.state, '1 of 1 replica online');

  // The delay keeps the backup waiting until the Sentinels have seen it.
  await master.cli('CONFIG', 'SET', 'repl-diskless-sync', 'yes');
  await master.cli('CONFIG', 'SET', 'repl-diskless-sync-delay', 600);
  const backup = net.connect(master.port, master.host).on('error', () => {});
  t.after(() => backup.destroy());
  backup.once('data', () => backup.write('SYNC\r\n')).write('REPLCONF capa eof\r\n');
  for (const sentinel of sentinels)
    await pollUntil(async () => (await sentinel.cli('SENTINEL', 'REPLICAS', name)).length === 2);
  assert.deepEqual(await summary(), before);

  backup.destroy();
  assert.deepEqual(await summary(), before);

  // `failover --to` waits until a Sentinel prefers the requested replica to all others in this list.
  const sentinel = await connect(at(sentinels[0]), {});
  t.after(() => sentinel.client.disconnect());
  await pollUntil(async () => (await replicasAt(sentinel, name)).length > 0);
  assert.ok((await replicasAt(sentinel, name)).every(({ address }) => address === at(replicas[0])));

  await replicas[0].stop();
  for (const one of sentinels)
    await pollUntil(async () =>
      (await one.cli('SENTINEL', 'REPLICAS', name)).every((fields) => /disconnected/.test(fields))
    );
  const { survives, exitCode, findings } = await examine(env);
  assert.deepEqual([survives, exitCode], [false, 2]);
  assert.equal(
    findings.find(({ id }) => id === 'no-candidate').text,
    `no replica can be promoted: ${at(replicas[0])} is down`
  );
});

it('a running backup does not prevent a migration, but a replica does', async (t) => {
  if (Number.parseFloat((await findRedis()).version) < 6.2) return t.skip('not applicable before Redis 6.2');
  const [old, replica] = await Promise.all([redisFor(t), redisFor(t)]);
  const address = { host: old.host, port: old.port };
  const hasConnected = async (count) =>
    (await old.cli('INFO', 'replication')).includes(`connected_slaves:${count}`);
  process.env.JAMBONES_REDIS_HOST = old.host;
  t.after(() => delete process.env.JAMBONES_REDIS_HOST);

  await old.cli('CONFIG', 'SET', 'repl-diskless-sync', 'yes');
  await old.cli('CONFIG', 'SET', 'repl-diskless-sync-delay', 600);
  const backup = net.connect(old.port, old.host).on('error', () => {});
  t.after(() => backup.destroy());
  backup.once('data', () => backup.write('SYNC\r\n')).write('REPLCONF capa eof\r\n');
  await pollUntil(() => hasConnected(1));
  assert.equal((await describeOld(address)).port, old.port);

  await replica.cli('REPLICAOF', old.host, old.port);
  await pollUntil(() => hasConnected(2));
  await assert.rejects(describeOld(address), /it has replicas already/);
});
