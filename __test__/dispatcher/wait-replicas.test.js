'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientFor, clusterFor, openClient } = require('../chaos/test-kit');
const { pollUntil } = require('../support/poll-until');

async function redisFor(t) {
  const redis = await startRedis();
  t.after(() => redis.stop());
  return redis;
}

/** A master, its replica, and a client with `waitReplicas: 1`. */
async function replicatedRedis(t, options) {
  const [master, replica] = await Promise.all([redisFor(t), redisFor(t)]);
  await master.cli('CONFIG', 'SET', 'repl-diskless-sync-delay', '0');
  await replica.cli('REPLICAOF', master.host, master.port);
  const { host, port } = master;
  const { client: patient } = openClient(t, { host, port, waitReplicas: 1, waitTimeout: 30_000 });
  await patient.set('synchronized', 'yes');
  const { client } = openClient(t, { host, port, waitReplicas: 1, waitTimeout: 30_000, ...options });
  await client.ping();
  await master.cli('CONFIG', 'RESETSTAT');
  return { master, replica, client, patient };
}

const waitCalls = async (redis) =>
  Number(/cmdstat_wait:calls=(\d+)/.exec(await redis.cli('INFO', 'commandstats'))?.[1] ?? 0);

describe('waitReplicas', { concurrency: true }, () => {
  it('covers all writes that arrive during one WAIT with the next WAIT', async (t) => {
    const { master, replica, client } = await replicatedRedis(t);
    replica.pause();
    const writes = [];
    for (let n = 0; n < 50; n++) {
      writes.push(client.incr('n'));
      await new Promise(setImmediate);
    }
    replica.resume();
    assert.deepEqual(
      await Promise.all(writes),
      writes.map((_, index) => index + 1)
    );
    assert.equal(await replica.cli('GET', 'n'), '50');
    assert.equal(await waitCalls(master), 2);
  });

  it('rejects each write without a replica, executes it once, and recovers with the replica', async (t) => {
    const { master, replica, client, patient } = await replicatedRedis(t, { waitTimeout: 500 });
    replica.pause();
    const writes = [];
    for (let n = 0; n < 50; n++) {
      writes.push(assert.rejects(client.incr('n'), { code: 'ERR_REDIS_NOT_REPLICATED', executed: 'yes' }));
      await new Promise(setImmediate);
    }
    await Promise.all(writes);
    assert.ok((await waitCalls(master)) <= 2);
    replica.resume();
    await patient.set('synchronized', 'again');
    assert.equal(await client.incr('n'), 51);
  });

  it('returns an error reply and a WATCH conflict without waiting', async (t) => {
    const { master, replica, client } = await replicatedRedis(t, { waitTimeout: 200 });
    replica.pause();
    await assert.rejects(client.incr('synchronized'), /not an integer/);
    await client.watch('key');
    await master.cli('SET', 'key', 'theirs');
    assert.equal(await client.multi().set('key', 'ours').exec(), null);
  });

  it('confirms a write before a later QUIT closes the connection', async (t) => {
    const { client } = await replicatedRedis(t);
    assert.deepEqual(await Promise.all([client.incr('n'), client.get('n'), client.quit()]), [1, '1', 'OK']);
  });

  it('waits again on a new connection, and does not repeat the write', async (t) => {
    const { master, replica, client } = await replicatedRedis(t);
    const id = await client.client('ID');
    replica.pause();
    const write = client.incr('n');
    await pollUntil(async () => /flags=b/.test(await master.cli('CLIENT', 'LIST', 'ID', id)));
    await Promise.all([once(client, 'ready'), master.cli('CLIENT', 'KILL', 'ID', id)]);
    replica.resume();
    assert.deepEqual([await write, await replica.cli('GET', 'n')], [1, '1']);
  });

  it('does not report an executed write as unsent if the next login fails', async (t) => {
    const { master, replica, client } = await replicatedRedis(t);
    const id = await client.client('ID');
    replica.pause();
    const rejected = assert.rejects(client.incr('n'), { code: 'ERR_REDIS_AUTH', executed: 'maybe' });
    await pollUntil(async () => /flags=b/.test(await master.cli('CLIENT', 'LIST', 'ID', id)));
    await master.cli('CONFIG', 'SET', 'requirepass', 'changed');
    await master.cli('CLIENT', 'KILL', 'ID', id);
    await rejected;
  });

  it('never sends a rejected write to the next master', async (t) => {
    const cluster = await clusterFor(t, { replicas: 1, downAfter: 10_000 });
    const { client } = clientFor(t, cluster, { waitReplicas: 1, waitTimeout: 100 });
    await cluster.replicas[0].cli('CONFIG', 'SET', 'masterauth', 'wrong');
    await cluster.replicas[0].cli('CLIENT', 'KILL', 'TYPE', 'master');
    await assert.rejects(client.incr('n'), { code: 'ERR_REDIS_NOT_REPLICATED' });
    await Promise.all([once(client, 'failover'), cluster.failover()]);
    assert.equal(await client.get('n'), null);
  });
});
