'use strict';

const { after, before, test } = require('node:test');
const assert = require('node:assert/strict');
const Registrar = require('@jambonz/mw-registrar');
const { startCluster } = require('../../scripts/servers/sentinel-cluster');
const { clientFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { unrefTimers } = require('../support/packages/unref-timers');
const { pollUntil } = require('../support/poll-until');

/** @type {any} */
let cluster;
before(async () => {
  cluster = await startCluster({ password: 'secret', downAfter: 500 });
});
after(() => cluster.stop());

const connect = (t, options) => clientFor(t, cluster, options).client;

/** A planned failover, seen by `client` as its next connection. */
async function failOver(client) {
  const ready = nextEvent(client, 'ready');
  await cluster.failover();
  await ready;
}

test('a replica client reads what the master wrote and refuses writes at once', async (t) => {
  const master = connect(t);
  const replica = master.replica();
  t.after(() => replica.disconnect());
  await master.set('seen', 'by the replica');
  await pollUntil(async () => (await replica.get('seen')) === 'by the replica');
  assert.equal((await replica.call('ROLE'))[0], 'slave');
  await assert.rejects(replica.set('seen', 'x'), { name: 'ReplyError', code: 'READONLY' });
});

test('waitReplicas reports a write when the replicas have it, and says so when they do not', async (t) => {
  const durable = connect(t, { waitReplicas: 2, waitTimeout: 5000 });
  assert.equal(await durable.set('durable', '1'), 'OK');
  assert.deepEqual(await durable.multi().incr('durable').get('durable').exec(), [
    [null, 2],
    [null, '2']
  ]);
  const demanding = connect(t, { waitReplicas: 3, waitTimeout: 50 });
  await assert.rejects(demanding.incr('durable'), { code: 'ERR_REDIS_NOT_REPLICATED', executed: 'yes' });
  assert.equal(await durable.get('durable'), '3');
});

/** Counts the users that @jambonz/mw-registrar finds, while `between` happens to the server. */
async function countUsers(client, between) {
  const restore = unrefTimers();
  const registrar = new Registrar(null, client);
  restore();
  const { zscan } = client;
  let pages = 0;
  client.zscan = async (...args) => {
    if (++pages === 5) await between();
    return zscan.apply(client, args);
  };
  return registrar.getCountOfUsers('sip.test');
}

test('scans find everything at the next master, and a WATCH does not outlive its connection', async (t) => {
  const client = connect(t);
  await client.mset(Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`scan:${i}`, 'x'])));
  const users = Array.from({ length: 2000 }, (_, i) => [Date.now() + 600_000, `user:${i}@sip.test`]);
  await client.zadd('active-user', ...users.flat());
  let [cursor] = await client.scan('0', 'COUNT', 5);
  await client.watch('scan:1');
  assert.equal(await countUsers(client, () => failOver(client)), 2000);
  const found = new Set();
  do {
    const [next, keys] = await client.scan(cursor, 'COUNT', 50);
    cursor = next;
    for (const key of keys) found.add(key);
  } while (cursor !== '0');
  assert.equal([...found].filter((key) => key.startsWith('scan:')).length, 200);
  assert.equal(await client.multi().set('scan:1', 'y').exec(), null);
  assert.deepEqual(await client.multi().set('scan:1', 'y').exec(), [[null, 'OK']]);
});

test('a natMap function is called with the addresses that Sentinels announce', async (t) => {
  const asked = new Set();
  const translate = (announced) => {
    asked.add(announced);
    return { host: 'localhost', port: Number(announced.split(':')[1]) };
  };
  const client = connect(t, { natMap: translate });
  assert.equal(await client.ping(), 'PONG');
  const master = await cluster.masterPort();
  assert.ok(asked.has(`127.0.0.1:${master}`), [...asked].join());
});
