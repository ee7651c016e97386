// test: quick
'use strict';

// Without Sentinels, the address of a Service, a load balancer or a DNS name may lead to another master
// after a while. The connections to the old master, which is a replica by then, stay open.

const assert = require('node:assert/strict');
const { after, before, beforeEach, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientGroup } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

/** Longer than the idle period after which a client checks the role of its server. */
const IDLE_MS = 600;

const { create, disconnectAll } = clientGroup();
let old;
let next;
let address;

before(async () => {
  [old, next] = await Promise.all([startRedis(), startRedis()]);
  address = await startProxy({ target: old });
});
beforeEach(async () => {
  address.target = old;
  for (const server of [old, next]) {
    await server.cli('REPLICAOF', 'NO', 'ONE');
    await server.cli('FLUSHALL');
  }
});
after(async () => {
  disconnectAll();
  await address.stop();
  await Promise.all([old.stop(), next.stop()]);
});

const connect = () => create({ host: address.host, port: address.port });
/** What it has stays as it is: its new master is nowhere. */
const demote = () => old.cli('REPLICAOF', '127.0.0.1', '1');

describe('when the master behind one address became a replica', () => {
  // Subscribers stay: a replica hears what is published on its master.
  it('readers and blocked clients continue on the next master as soon as the address leads there', async () => {
    const [reader, worker] = [connect(), connect()];
    await reader.set('k', 'old');
    const item = worker.blpop('queue', 0);
    await next.cli('SET', 'k', 'new');
    const before = address.accepted;
    await demote();
    await pollUntil(async () => address.accepted > before);
    assert.equal(await reader.get('k'), 'old', 'a replica is better than nothing');
    const moved = nextEvent(reader, 'warning');
    address.target = next;
    await pollUntil(async () => (await reader.get('k')) === 'new');
    assert.equal((await moved).code, 'REDIS_MASTER_MOVED');
    await next.cli('RPUSH', 'queue', 'item');
    assert.deepEqual(await item, ['queue', 'item']);
  });

  it('the first read after an idle period goes to the new master', async () => {
    const client = connect();
    await client.set('k', 'old');
    await next.cli('SET', 'k', 'new');
    await demote();
    address.target = next;
    await sleep(IDLE_MS);
    assert.equal(await client.get('k'), 'new');
  });

  it('reads succeed while a write is refused', async (t) => {
    const client = connect();
    t.after(() => client.disconnect());
    await client.set('k', 'v');
    await demote();
    const connections = address.accepted;
    const write = client.set('k', 'w').then(String, ({ message }) => message);
    for (let read = 0; read < 50; read++) assert.equal(await client.get('k'), 'v');
    assert.ok(address.accepted - connections <= 5, `${address.accepted - connections} new connections`);
    address.target = next;
    assert.match(await write, /^OK|^READONLY/);
  });
});
