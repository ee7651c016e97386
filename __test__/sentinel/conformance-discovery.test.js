// test: quick
'use strict';

// Rules S1 to S7, S15 and S16 of the Sentinel client specification: from a list of addresses to a master.

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { Redis } = require('../..');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { freePort } = require('../../scripts/servers/free-ports');
const { eventually, nextEvent } = require('../support/next-event');

const NAME = 'mymaster';
const UNREACHABLE = { code: 'ERR_REDIS_SENTINELS_UNREACHABLE' };

const nodeOf = ({ host, port }) => `${host}:${port}`;
const coded =
  (wanted) =>
  ({ code }) =>
    code === wanted;

/** An address that refuses connections. */
const nobody = async () => ({ host: '127.0.0.1', port: await freePort() });

/** A way to a Sentinel that accepts connections and never answers, until it is let through. */
async function silent(t, sentinel) {
  const proxy = await startProxy({ target: sentinel });
  t.after(() => proxy.stop());
  await proxy.setMode('swallow');
  return proxy;
}

test('S1: Sentinels and a master name are what it takes, and both are required', async (t) => {
  const sentinels = [await nobody()];
  for (const options of [{ sentinels: [], name: NAME }, { sentinels }, { sentinels, name: '' }]) {
    assert.throws(() => new Redis(options), { code: 'ERR_REDIS_CONFIGURATION' });
  }
  const deployment = await sentinelsFor(t, { replicas: 0 });
  const { client } = clientFor(t, deployment);
  assert.equal(await client.set('key', 'value'), 'OK');
  assert.equal(client.health().node, nodeOf(deployment.master));
});

test('S2: a Sentinel that accepts and stays silent is given a few hundred milliseconds', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 0, sentinels: 1 });
  const proxy = await silent(t, deployment.sentinels[0]);
  const start = performance.now();
  const { client } = clientFor(t, deployment, { sentinels: [proxy] });
  const error = await nextEvent(client, 'error');
  const waited = performance.now() - start;
  assert.equal(error.code, UNREACHABLE.code);
  assert.match(error.message, /timed out|has answered yet/);
  // The upper bound leaves a second to a busy machine.
  assert.ok(waited > 300 && waited < 2_000, `${waited} ms`);
  await proxy.setMode('pass');
  assert.equal(await client.set('key', 'value'), 'OK');
});

test('S3: one Sentinel hangs, the next refuses: the third one is enough', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 0, sentinels: 2 });
  const [hung, well] = deployment.sentinels;
  hung.pause();
  const sentinels = [hung, await nobody(), well];
  const { client, errors } = clientFor(t, deployment, { sentinels, lazyConnect: true });
  await client.connect();
  assert.equal(await client.set('key', 'value'), 'OK');
  assert.deepEqual(errors, []);
});

test('S3: the only one that answers is the last of many', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 0, sentinels: 1 });
  const gone = await Promise.all(Array.from({ length: 20 }, nobody));
  const { client } = clientFor(t, deployment, { sentinels: [...gone, deployment.sentinels[0]] });
  assert.equal(await client.set('key', 'value'), 'OK');
});

test('S4: when all Sentinels fail, the client emits an error and keeps retrying', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 0, sentinels: 1 });
  const proxy = await silent(t, deployment.sentinels[0]);
  const options = { sentinels: [proxy, await nobody()], lazyConnect: true, commandDeadline: 1_000 };
  const { client } = clientFor(t, deployment, { ...options, connectTimeout: 2_000 });
  await assert.rejects(client.connect(), UNREACHABLE);
  await assert.rejects(client.get('key'), {
    code: 'ERR_REDIS_DEADLINE',
    executed: 'no',
    message: /no Sentinel can be reached/
  });
  await proxy.setMode('pass');
  await nextEvent(client, 'ready');
});

test('S5: a slow Sentinel at the head of the list delays nothing, now or at a reconnection', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 0, sentinels: 1 });
  const proxy = await silent(t, deployment.sentinels[0]);
  const sentinelTimeout = 20_000;
  const start = performance.now();
  const { client } = clientFor(t, deployment, {
    sentinels: [proxy, deployment.sentinels[0]],
    sentinelTimeout
  });
  await nextEvent(client, 'ready');
  const again = nextEvent(client, 'ready');
  await deployment.master.cli('CLIENT', 'KILL', 'TYPE', 'normal');
  await again;
  assert.ok(performance.now() - start < sentinelTimeout / 4);
});

test('S6: get-master-addr-by-name is enough if the ACL allows nothing else', async (t) => {
  const least = 'asker on >asker -@all +auth +hello +ping +psubscribe &* +sentinel|get-master-addr-by-name';
  const deployment = await sentinelsFor(t, { replicas: 1, sentinelUsers: [least] });
  const credentials = { sentinelUsername: 'asker', sentinelPassword: 'asker' };
  const { client, errors } = clientFor(t, deployment, credentials);
  assert.equal(await client.set('key', 'value'), 'OK');
  const moved = eventually(client, 'node', (node) => node === nodeOf(deployment.replicas[0]));
  await deployment.failover();
  await moved;
  assert.equal(await client.set('key', 'other'), 'OK');
  assert.deepEqual(errors, []);
});

test('S7: a Sentinel that does not know the name is passed over', async (t) => {
  const other = await sentinelsFor(t, { name: 'other', replicas: 0, sentinels: 1 });
  const deployment = await sentinelsFor(t, { replicas: 0, sentinels: 1 });
  // The one that knows it is farther away.
  const far = await startProxy({ target: deployment.sentinels[0] });
  t.after(() => far.stop());
  await far.setMode('delay', 25);
  const sentinels = [other.sentinels[0], far];
  const { client, errors } = clientFor(t, deployment, { sentinels, lazyConnect: true });
  await client.connect();
  assert.equal(await client.set('key', 'value'), 'OK');
  assert.equal(await deployment.master.cli('GET', 'key'), 'value');
  assert.deepEqual(errors, []);
});

test('S15: no Sentinel answers: an error with a code of its own', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 0, sentinels: 1 });
  deployment.sentinels[0].pause();
  const sentinels = [await nobody(), deployment.sentinels[0]];
  const { client, errors } = clientFor(t, { sentinels, name: NAME });
  const { message } = await eventually(client, 'error', coded(UNREACHABLE.code));
  for (const sentinel of sentinels) assert.ok(message.includes(nodeOf(sentinel)), message);
  assert.deepEqual(errors.filter(coded('ERR_REDIS_MASTER_UNKNOWN')), []);
});

test('S16: Sentinels answer and none knows the name: another error', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 0, sentinels: 1 });
  const sentinels = [await nobody(), deployment.sentinels[0]];
  const { client, errors } = clientFor(t, deployment, { sentinels, name: 'nobody', commandDeadline: 800 });
  const { message } = await eventually(client, 'error', coded('ERR_REDIS_MASTER_UNKNOWN'));
  assert.match(message, /'nobody'/);
  await assert.rejects(client.get('key'), { code: 'ERR_REDIS_DEADLINE', message: /nobody/ });
  assert.deepEqual(errors.filter(coded(UNREACHABLE.code)), []);
});
