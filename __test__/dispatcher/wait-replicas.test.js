// test: download:servers
'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const { inspect } = require('node:util');
const { clientFor, redisFor, sentinelsFor } = require('../support/fixtures');
const { namedServer } = require('../support/named-server');
const { ours } = require('../support/implementations');
const { pollUntil } = require('../support/poll-until');
const { RecordingLogger } = require('../support/recording-logger');

/** A master, its replica, and a client with `waitReplicas: 1`. */
async function replicatedRedis(t, options) {
  const [master, replica] = await Promise.all([redisFor(t), redisFor(t)]);
  await master.cli('CONFIG', 'SET', 'repl-diskless-sync-delay', '0');
  await replica.cli('REPLICAOF', master.host, master.port);
  const { host, port } = master;
  const { client: patient } = clientFor(t, { host, port, waitReplicas: 1, waitTimeout: 30_000 });
  await patient.set('synchronized', 'yes');
  const { client } = clientFor(t, { host, port, waitReplicas: 1, waitTimeout: 30_000, ...options });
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
    const write = () =>
      assert.rejects(client.incr('n'), { code: 'ERR_REDIS_NOT_REPLICATED', executed: 'yes' });
    const writes = [write()];
    await new Promise(setImmediate);
    writes.push(...Array.from({ length: 49 }, write));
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

  it('passes the reply with the error, also that of a blocking pop or a transaction', async (t) => {
    const { master, replica, client, patient } = await replicatedRedis(t, { waitTimeout: 100 });
    await patient.rpush('jobs', 'secret-1', 'secret-2', 'secret-3', 'secret-4');
    replica.pause();
    const replyOf = async (command) => {
      const error = await command.then(assert.fail, (reason) => reason);
      assert.equal(error.code, 'ERR_REDIS_NOT_REPLICATED');
      assert.doesNotMatch(inspect(error) + JSON.stringify(error), /secret/);
      return error.reply;
    };
    assert.equal(await replyOf(client.lpop('jobs')), 'secret-1');
    assert.deepEqual(await replyOf(client.multi().lpop('jobs').llen('jobs').exec()), ['secret-2', 2]);
    // The second blocking pop uses an auxiliary connection.
    const popped = await Promise.all([replyOf(client.blpop('jobs', 0)), replyOf(client.brpop('jobs', 0))]);
    assert.deepEqual(popped, [
      ['jobs', 'secret-3'],
      ['jobs', 'secret-4']
    ]);
    assert.equal(await client.blpop('jobs', 0.01), null);
    const entries = client.xread('BLOCK', 0, 'STREAMS', 'stream', '$');
    await pollUntil(async () => /flags=b .*cmd=xread/.test(await master.cli('CLIENT', 'LIST')));
    await master.cli('XADD', 'stream', '1-1', 'f', 'v');
    assert.deepEqual(await entries, [['stream', [['1-1', ['f', 'v']]]]]);
  });

  it('lets helpers return what they have popped, while locks still fail', async (t) => {
    const { host, port } = await redisFor(t);
    const logger = new RecordingLogger();
    const helpers = ours({ host, port, waitReplicas: 1, waitTimeout: 20 }, logger);
    t.after(() => helpers.client.disconnect());
    await helpers.pushBack('list', 'item');
    for (const caller of ['first', 'second']) await helpers.addToSortedSet('queue', caller);
    logger.clear();
    assert.equal(await helpers.popFront('list'), 'item');
    assert.deepEqual(await helpers.retrieveByPatternSortedSet('queue', '*second'), ['second']);
    assert.equal(await helpers.retrieveFromSortedSet('queue'), 'first');
    assert.equal(await helpers.addKeyNx('lock', 'me'), undefined);
    await assert.rejects(helpers.createHash('conference', { owner: 'me' }));
    const codes = logger.lines.error.map(([error]) => error.code);
    assert.deepEqual(codes, Array(5).fill('ERR_REDIS_NOT_REPLICATED'));
  });

  it('holds writes, but not other reads, until a new master has a replica', async (t) => {
    const deployment = await sentinelsFor(t, { downAfter: 10_000 });
    await deployment.settled();
    const { client } = clientFor(t, deployment, { waitReplicas: 1, waitTimeout: 500 });
    await client.ping();
    const setMasterauth = (value) =>
      Promise.all(deployment.nodes.map((it) => it.cli('CONFIG', 'SET', 'masterauth', value)));
    await setMasterauth('wrong');
    await Promise.all([once(client, 'failover'), deployment.failover()]);
    const write = client.incr('n');
    assert.equal(await client.get('other'), null);
    const master = await deployment.masterNode();
    assert.equal(await master.cli('GET', 'n'), null);
    await setMasterauth('');
    assert.equal(await write, 1);
  });

  it('covers a write that changes nothing, for the documented user on Redis 8', async (t) => {
    const { binary, skip } = await namedServer('redis-8.8');
    if (skip) return t.skip(skip);
    const deployment = await sentinelsFor(t, {
      binary,
      settings: 'documented',
      replicas: 1,
      sentinels: 1,
      downAfter: 10_000
    });
    const { client } = clientFor(t, { ...deployment.clientOptions, waitReplicas: 1, waitTimeout: 2000 });
    await client.set('k', 'v');
    deployment.replicas[0].pause();
    await deployment.master.cli('SADD', 'servers', 'first');
    await assert.rejects(client.sadd('servers', 'first'), { code: 'ERR_REDIS_NOT_REPLICATED' });
  });

  it('never sends a rejected write to the next master', async (t) => {
    const deployment = await sentinelsFor(t, { replicas: 1, downAfter: 10_000 });
    const { client } = clientFor(t, deployment, { waitReplicas: 1, waitTimeout: 100 });
    await deployment.replicas[0].cli('CONFIG', 'SET', 'masterauth', 'wrong');
    await deployment.replicas[0].cli('CLIENT', 'KILL', 'TYPE', 'master');
    await assert.rejects(client.incr('n'), { code: 'ERR_REDIS_NOT_REPLICATED' });
    await Promise.all([once(client, 'failover'), deployment.failover()]);
    assert.equal(await client.get('n'), null);
  });
});

it('waitReplicas reports a write when the replicas have it, and says so when they do not', async (t) => {
  const deployment = await sentinelsFor(t, { password: 'secret' });
  const durable = clientFor(t, deployment, { waitReplicas: 2, waitTimeout: 5000 }).client;
  assert.equal(await durable.set('durable', '1'), 'OK');
  assert.deepEqual(await durable.multi().incr('durable').get('durable').exec(), [
    [null, 2],
    [null, '2']
  ]);
  const demanding = clientFor(t, deployment, { waitReplicas: 3, waitTimeout: 50 }).client;
  await assert.rejects(demanding.incr('durable'), { code: 'ERR_REDIS_NOT_REPLICATED', executed: 'yes' });
  assert.equal(await durable.get('durable'), '3');
});
