'use strict';

// Planned failovers in which the old master acknowledges writes that the new one does not have.

const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { behindProxies, clientFor, clusterFor } = require('../chaos/test-kit');
const { pollUntil } = require('../support/poll-until');

/** Appends numbers at an even pace. @returns {() => Promise<void>} stops, and compares with the new master */
function keepWriting(t, client, cluster) {
  const writes = [];
  const timer = setInterval(() => writes.push(client.rpush('list', writes.length)), 10);
  t.after(() => clearInterval(timer));
  return async () => {
    clearInterval(timer);
    await Promise.all(writes);
    const master = await cluster.waitForMasterChange(cluster.master.port);
    assert.deepEqual(await master.cli('LRANGE', 'list', 0, -1), Object.keys(writes));
  };
}

/** The only replica misses what `write` does, and is promoted. */
async function withLaggingReplica(t, rights, write) {
  const cluster = await clusterFor(t, {
    replicas: 1,
    downAfter: 10_000,
    users: [`app on >app ~* +@all ${rights}`]
  });
  const { client } = clientFor(t, cluster, { username: 'app', password: 'app' });
  const [replica] = cluster.replicas;
  await client.incr('n');
  await client.wait(1, 0);
  await replica.cli('CONFIG', 'SET', 'masterauth', 'wrong');
  await replica.cli('CLIENT', 'KILL', 'TYPE', 'master');
  await write(client, cluster.master);
  const [[{ commands }]] = await Promise.all([once(client, 'failover'), cluster.failover()]);
  return { client, commands };
}

describe('acknowledged writes in a planned failover', { concurrency: true }, () => {
  it('300 ms away, with a login: none is lost, fails or changes its place, and no error is told', async (t) => {
    const cluster = await clusterFor(t, { password: 'a', sentinelPassword: 'b', downAfter: 10_000 });
    const { natMap, setMode } = await behindProxies(t, [...cluster.nodes, ...cluster.sentinels]);
    await setMode('delay', 150);
    const { client } = clientFor(t, cluster, {
      natMap,
      password: 'a',
      sentinelPassword: 'b',
      maxRetriesPerRequest: 0
    });
    const check = keepWriting(t, client, cluster);
    await once(client, 'ready');
    await Promise.all([once(client, 'failover'), cluster.failover()]);
    await check();
  });

  it('the master is busy until after the promotion', async (t) => {
    const cluster = await clusterFor(t, { downAfter: 10_000 });
    const { client } = clientFor(t, cluster);
    const check = keepWriting(t, client, cluster);
    await client.ping();
    cluster.master.pause();
    const over = once(client, 'failover');
    await Promise.all([once(client, 'node'), cluster.failover()]);
    await sleep(300);
    cluster.master.resume();
    assert.ok((await over)[0].commands.madeAgain > 0);
    await check();
  });

  it('the new master cannot be reached: the old one gets no more, and a warning says what writes wait for', async (t) => {
    const cluster = await clusterFor(t, { downAfter: 10_000 });
    const { natMap, setMode } = await behindProxies(t, cluster.replicas);
    await setMode('refuse');
    const { client } = clientFor(t, cluster, { natMap, holdLimit: 200 });
    const check = keepWriting(t, client, cluster);
    await client.ping();
    const [[warning]] = await Promise.all([once(client, 'warning'), cluster.failover()]);
    assert.match(warning.message, /^writes wait for 127.0.0.1:\d+, .*ECONNREFUSED/);
    await assert.rejects(client.withOptions({ deadline: 300 }).set('k', 'v'), /a failover is under way/);
    assert.equal(client.health().state, 'failover');
    await setMode('pass');
    await check();
  });

  it('the process stands still meanwhile: its first write does not go to the old master', async (t) => {
    const cluster = await clusterFor(t, { downAfter: 10_000 });
    const program = `const { client } = require(process.argv[1])({});
      client.incr('n').then(async () => {
        require('fs').writeSync(1, 'stops');
        process.kill(process.pid, 'SIGSTOP');
        await client.incr('n');
        await client.quit();
      });`;
    const app = spawn(process.execPath, ['-e', program, require.resolve('../..')], { env: cluster.env });
    t.after(() => app.kill('SIGKILL'));
    await once(app.stdout, 'data');
    await Promise.all([cluster.failover(), sleep(1000)]);
    const next = await cluster.waitForMasterChange(cluster.master.port);
    app.kill('SIGCONT');
    await once(app, 'exit');
    assert.deepEqual([await cluster.master.cli('GET', 'n'), await next.cli('GET', 'n')], ['1', '2']);
  });

  for (const rights of ['', '-role']) {
    it(`the replica lags: scripts and transactions are repeated, a lock that was refused is not ${rights}`, async (t) => {
      const { client, commands } = await withLaggingReplica(t, rights, async (app, master) => {
        await master.cli('SET', 'lock', 'theirs');
        app.defineCommand('add', { numberOfKeys: 1, lua: 'return redis.call("incr", KEYS[1])' });
        await Promise.all([app.add('n'), app.multi().incr('n').exec(), app.set('lock', 'ours', 'NX')]);
      });
      assert.deepEqual(await client.mget('n', 'lock'), ['3', null]);
      assert.equal(commands.abandoned, 0);
    });
  }

  it('a write that the replica has is not repeated, though others wrote while it waited for a second one', async (t) => {
    const cluster = await clusterFor(t, { replicas: 1, downAfter: 10_000 });
    await cluster.settled();
    const { client } = clientFor(t, cluster, { waitReplicas: 2, waitTimeout: 900 });
    const [write, over] = [assert.rejects(client.incr('n')), once(client, 'failover')];
    await pollUntil(async () => (await cluster.replicas[0].cli('GET', 'n')) === '1');
    await cluster.replicas[0].cli('REPLICAOF', '127.0.0.1', 1);
    await cluster.master.cli('SET', 'other', 'write');
    await write;
    await Promise.all([over, cluster.failover()]);
    assert.equal(await client.get('n'), '1');
  });

  it('more than can be remembered: the report counts the others', async (t) => {
    const { client, commands } = await withLaggingReplica(t, '', async (app) => {
      for (let n = 0; n < 40; n++) await app.set(`large:${n}`, Buffer.alloc(2 ** 20));
    });
    assert.ok(commands.abandoned > 0);
    assert.equal((await client.keys('large:*')).length, 40 - commands.abandoned);
  });

  it('without ROLE and INFO: the report counts what may be lost, and neither is asked again', async (t) => {
    const cluster = await clusterFor(t, { downAfter: 10_000, users: ['app on >app ~* +@all -@dangerous'] });
    const { client } = clientFor(t, cluster, { username: 'app', password: 'app' });
    await client.incr('n');
    cluster.master.pause();
    const [late, over] = [client.incr('n'), once(client, 'failover')];
    await sleep(100);
    await cluster.failover();
    await cluster.waitForMasterChange(cluster.master.port);
    cluster.master.resume();
    assert.deepEqual([await late, (await over)[0].commands.abandoned], [2, 1]);
    const denied = await cluster.replicas[0].cli('ACL', 'LOG');
    assert.ok(
      denied.every(([, count]) => count < 10),
      JSON.stringify(denied)
    );
  });
});
