'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const Registrar = require('@jambonz/mw-registrar');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { unrefTimers } = require('../support/packages/unref-timers');

/** A planned failover, seen by `client` as its next connection. */
async function failOver(deployment, client) {
  const ready = nextEvent(client, 'ready');
  await deployment.failover();
  await ready;
}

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
  const deployment = await sentinelsFor(t, { password: 'secret', failoverTimeout: 10_000 });
  const { client } = clientFor(t, deployment);
  await client.mset(Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`scan:${i}`, 'x'])));
  const users = Array.from({ length: 2000 }, (_, i) => [Date.now() + 600_000, `user:${i}@sip.test`]);
  await client.zadd('active-user', ...users.flat());
  let [cursor] = await client.scan('0', 'COUNT', 5);
  await client.watch('scan:1');
  assert.equal(await countUsers(client, () => failOver(deployment, client)), 2000);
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
