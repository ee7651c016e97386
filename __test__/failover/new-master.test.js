'use strict';

// What an application sees between the promotion of a new master and the end of the failover.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { QUICK_SENTINELS, clientFor, sentinelsFor } = require('../support/fixtures');
const { runChild } = require('../support/child');
const { LONG } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');

describe('a new master', { concurrency: true }, () => {
  it('that lacks replicas for more than two seconds fails no command, and serves reads', async (t) => {
    const deployment = await sentinelsFor(t, {
      args: ['min-replicas-to-write 1'],
      downAfter: 10_000,
      priorities: [100, 0]
    });
    const [promoted, other] = deployment.replicas;
    const { client } = clientFor(t, deployment);
    await client.ping();
    const { client: reader } = clientFor(t, deployment);
    await reader.ping();
    other.pause();
    const [[report]] = await Promise.all([
      once(client, 'failover'),
      once(reader, 'failover'),
      deployment.failover()
    ]);
    assert.equal(report.to, `${promoted.host}:${promoted.port}`);
    let isWritten = false;
    const calls = Promise.all([
      client.incr('n').finally(() => {
        isWritten = true;
      }),
      client.publish('channel', 'message'),
      client.get('n')
    ]);
    const script = "return redis.call('get', KEYS[1])";
    const reads = Promise.all([reader.eval(script, 1, 'other'), reader.eval(script, 1, 'other')]);
    await assert.rejects(reader.withOptions({ retry: 'never' }).incr('other'), { code: 'NOREPLICAS' });
    assert.deepEqual(await reads, [null, null]);
    await sleep(3000);
    assert.deepEqual(await client.multi().get('other').exec(), [[null, null]]);
    assert.equal(isWritten, false);
    other.resume();
    assert.deepEqual(await calls, [1, 0, '1']);
  });

  it('that lacks replicas gets the writes that have waited over 15 s for the old one', LONG, async (t) => {
    const settings = { args: ['min-replicas-to-write 1'], downAfter: 17_000, priorities: [100, 0] };
    const deployment = await sentinelsFor(t, settings);
    const { client } = clientFor(t, deployment);
    await client.ping();

    deployment.master.pause();
    await pollUntil(() => client.health().state === 'suspect');
    assert.deepEqual(await Promise.all([1, 2, 3].map(() => client.incr('n'))), [1, 2, 3]);
  });

  it('is announced with ready only after the errors of the lost connection', async (t) => {
    const deployment = await sentinelsFor(t, QUICK_SENTINELS);
    const script = `
      const client = new Redis(options);
      client.on('error', ({ code }) => code === 'ERR_REDIS_MAYBE_EXECUTED' && console.log('error'));
      client.on('ready', () => console.log('ready'));
      client.blpop('none', 0.2).then(() => {
        process.kill(${deployment.master.pid}, 'SIGSTOP');
        client.incr('n');
        client.once('failover', () => client.quit());
      });`;
    // The writes of other clients make it unknown whether the new master has the command.
    const { client: other } = clientFor(t, deployment);
    const timer = setInterval(() => other.set('k', 'v').catch(() => {}), 1);
    t.after(() => clearInterval(timer));
    const { stdout } = await runChild(script, deployment.clientOptions);
    assert.deepEqual(stdout.trim().split('\n'), ['ready', 'error', 'ready']);
  });
});
