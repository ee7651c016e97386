// test: quick
'use strict';

// Many concurrent WAIT commands share a few connections.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { untilBlockedIn } = require('../support/blocked-client');
const { clientFor, proxiesFor, redisFor, sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

const times = (count, call) => Array.from({ length: count }, (_, i) => call(i));
const connectionsOf = async (server) =>
  Number(/total_connections_received:(\d+)/.exec(await server.cli('INFO', 'stats'))[1]);

async function connectedTo(t, { host, port }) {
  const { client } = clientFor(t, { host, port });
  await client.ping();
  return client;
}

describe('concurrent WAIT commands', () => {
  for (const [what, call] of Object.entries({
    calls: (client) => client.wait(1, 100),
    'calls with different timeouts': (client, i) => client.wait(1, 100 + i),
    'pipelines that end with WAIT': async (client, i) =>
      (await client.pipeline().set('k', i).wait(1, 100).exec())[1][1],
    'pipelines that also have an endless WAIT in their middle': async (client, i) =>
      (await client.pipeline().wait(0, 0).set('k', i).wait(1, 100).exec())[2][1]
  })) {
    it(`${what} open few connections, and end before quit()`, async (t) => {
      const server = await redisFor(t);
      const client = await connectedTo(t, server);
      const before = await connectionsOf(server);
      const replies = Promise.all(times(100, (i) => call(client, i)));
      const [counts] = await Promise.all([replies, client.quit()]);
      assert.deepEqual(counts, Array(100).fill(0));
      assert.ok((await connectionsOf(server)) - before < 15);
    });
  }

  it('each waits at least for its own timeout', async (t) => {
    const client = await connectedTo(t, await redisFor(t));
    const start = performance.now();
    const timeouts = [...Array(10).fill(130), 250, 0.5];
    const waited = (timeout) => client.wait(1, timeout).then(() => performance.now() - start >= timeout);
    const results = await Promise.allSettled(timeouts.map(waited));
    assert.deepEqual(
      results.map(({ value, reason }) => value ?? reason.code),
      [...Array(11).fill(true), 'ERR']
    );
  });

  it('none confirms a write that the replica lacks', async (t) => {
    const { master, replicas } = await sentinelsFor(t, { replicas: 1, sentinels: 1 });
    const { client } = clientFor(t, { host: master.host, port: master.port, password: master.password });
    const write = async (i) => (await client.pipeline().set('k', i).wait(1, 5000).exec())[1][1];
    assert.deepEqual(await Promise.all(times(50, write)), Array(50).fill(1));

    process.kill(replicas[0].pid, 'SIGSTOP');
    const unconfirmed = await Promise.all(
      times(50, (i) => client.set('k', i).then(() => client.wait(1, 100)))
    ).finally(() => process.kill(replicas[0].pid, 'SIGCONT'));
    assert.deepEqual(unconfirmed, Array(50).fill(0));
  });

  for (const [what, command, channels] of [
    ['the pop of a later pipeline', ['blpop', 'jobs', 0], 'allchannels'],
    ['the endless WAIT of a later pipeline', ['wait', 1, 0], 'allchannels'],
    ['a later pop if the ACL denies channels', ['blpop', 'jobs', 0], 'resetchannels']
  ]) {
    it(`none waits for ${what}`, { timeout: 30_000 }, async (t) => {
      const server = await redisFor(t);
      await server.cli('ACL', 'SETUSER', 'default', channels);
      const client = await connectedTo(t, server);
      const replies = Promise.all(times(10, () => client.wait(0, 100)));
      client.pipeline([command, ['incr', 'count']]).exec();
      assert.deepEqual(await replies, Array(10).fill(0));
    });
  }

  it('only one is rejected if one connection is lost', async (t) => {
    const server = await redisFor(t);
    const client = await connectedTo(t, server);
    const calls = times(20, () => client.wait(1, 0));
    const results = Promise.allSettled(calls);
    await pollUntil(async () => /blocked_clients:4\b/.test(await server.cli('INFO', 'clients')));
    await server.cli('CLIENT', 'KILL', 'ID', await untilBlockedIn(server, 'wait'));
    await assert.rejects(Promise.race(calls));

    await server.cli('CONFIG', 'SET', 'repl-diskless-sync-delay', '0');
    await (await redisFor(t)).cli('REPLICAOF', server.host, String(server.port));
    assert.equal((await results).filter(({ value }) => value === 1).length, 19);
  });

  for (const [when, end] of Object.entries({
    'at disconnect()': (client) => client.disconnect(),
    'if the connections are lost': (_, proxy) => proxy.dropConnections()
  })) {
    it(`all are rejected ${when}`, async (t) => {
      const server = await redisFor(t);
      const [proxy] = (await proxiesFor(t, [server])).proxies;
      const client = await connectedTo(t, proxy);
      const results = Promise.allSettled(times(20, () => client.wait(1, 0)));
      await pollUntil(async () => /blocked_clients:4\b/.test(await server.cli('INFO', 'clients')));
      end(client, proxy);
      assert.deepEqual(new Set((await results).map(({ status }) => status)), new Set(['rejected']));
    });
  }
});
