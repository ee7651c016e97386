// test: quick
'use strict';

// Which Sentinel reports the client trusts. A real Sentinel cannot be made to reply wrongly or late, so the Sentinel
// here is a fake and the nodes are real.

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { clientFor, proxiesFor, redisFor, sentinelsFor } = require('../support/fixtures');
const { eventually, nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { NAME, addressOf, fakeSentinel, nodeOf, pairFor } = require('./fake-sentinel');

/** Data nodes that refuse to be asked for their role. */
const NO_ROLE = { users: ['app on >app ~* &* +@all -role'] };
const APP = { username: 'app', password: 'app' };

/** A client that knows `fake` and nobody else. */
function clientOf(t, fake, options) {
  return clientFor(t, { sentinels: [fake], name: NAME, ...options });
}

/** Such a client, once it is ready and hears what its Sentinel publishes. */
async function listening(t, master, options) {
  const fake = await fakeSentinel(t, { master });
  const { client } = clientOf(t, fake, options);
  await nextEvent(client, 'ready');
  await pollUntil(async () => fake.listeners.size > 0);
  return { fake, client };
}

/** Such a client in a failover that goes no further, until `abort()`. */
async function inFailover(t, master, options) {
  const { fake, client } = await listening(t, master, {
    ...options,
    commandDeadline: 2_000,
    holdLimit: 30_000
  });
  const about = `master ${NAME} ${addressOf(master).join(' ')}`;
  // Nothing listens at the selected address, so writes are held until the abort.
  fake.publish('+selected-slave', `slave 127.0.0.1:1 127.0.0.1 1 @ ${NAME} ${addressOf(master).join(' ')}`);
  await pollUntil(async () => client.health().state === 'failover');

  // `health()` changes a moment before writes are held. The same thread handles the next event afterwards.
  fake.publish('+tilt', '#tilt mode entered');
  await eventually(client, 'warning', ({ code }) => code === 'REDIS_SENTINEL_TILT');
  return { client, abort: () => fake.publish('-failover-abort-no-good-slave', about) };
}

/** Collects the nodes that a client uses. */
function nodesUsed(client) {
  const nodes = [];
  client.on('node', (node) => nodes.push(node));
  return nodes;
}

test('S8: a node that a stale Sentinel reports is used only if its role is master', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 1, sentinels: 2 });
  const stale = await fakeSentinel(t, { master: deployment.replicas[0], epoch: 99 });
  for (const sentinel of deployment.sentinels) sentinel.pause();
  const { client } = clientFor(t, deployment, { sentinels: [stale, ...deployment.sentinels] });
  const nodes = nodesUsed(client);
  await eventually(client, 'error', ({ code }) => code === 'ERR_REDIS_WRONG_ROLE');
  for (const sentinel of deployment.sentinels) sentinel.resume();
  assert.equal(await client.set('key', 'value'), 'OK');
  const { asked } = stale;
  await pollUntil(async () => stale.asked > asked);
  assert.equal(await client.incr('counter'), 1);
  assert.deepEqual(nodes, [nodeOf(deployment.master)]);
});

test('S9: where the ACL denies ROLE, INFO tells a replica from the master', async (t) => {
  const { master, replica } = await pairFor(t, NO_ROLE);
  const fake = await fakeSentinel(t, { master: replica });
  const { client } = clientOf(t, fake, APP);
  const nodes = nodesUsed(client);
  await eventually(client, 'error', ({ code }) => code === 'ERR_REDIS_WRONG_ROLE');
  fake.says.master = master;
  assert.equal(await client.set('key', 'value'), 'OK');
  await assert.rejects(client.role(), { code: 'NOPERM' });
  assert.deepEqual(nodes, [nodeOf(master)]);
});

test('S9: where the ACL denies ROLE, an aborted failover releases the held writes', async (t) => {
  const { client, abort } = await inFailover(t, await redisFor(t, NO_ROLE), APP);
  const held = client.set('key', 'value');
  abort();
  assert.equal(await held, 'OK');
});

test('the report of an aborted failover tells how long writes have waited', async (t) => {
  const { client, abort } = await inFailover(t, await redisFor(t));
  const held = client.set('key', 'value');
  await pollUntil(() => client.health().oldest >= 20);
  abort();
  const [{ aborted, commands }] = await Promise.all([nextEvent(client, 'failover'), held]);
  assert.ok(aborted && commands.longestWait >= 20, JSON.stringify(commands));
});

test('during a promotion, a read-only transaction is answered, and one that writes is held', async (t) => {
  const master = await redisFor(t);
  const { client, abort } = await inFailover(t, master);
  const read = await client.multi().get('key').strlen('key').exec();
  assert.deepEqual(read, [
    [null, null],
    [null, 0]
  ]);
  const written = client.multi().get('key').set('key', 'value').exec();
  assert.equal(await master.cli('EXISTS', 'key'), 0);
  abort();
  assert.deepEqual(await written, [
    [null, null],
    [null, 'OK']
  ]);
});

test('S10: after a wrong role the client waits a moment and asks again', async (t) => {
  const { master, replica } = await pairFor(t);
  const fake = await fakeSentinel(t, { master: replica });
  const { client } = clientOf(t, fake);
  const delays = [];
  client.on('reconnecting', (delay) => delays.push(delay));
  await pollUntil(async () => delays.length >= 4);
  assert.ok(
    delays.every((delay, i) => delay > (delays[i - 1] ?? 0)),
    `delays: ${delays}`
  );
  // Once for each attempt, give or take the regular question of the second.
  assert.ok(fake.asked >= 4 && fake.asked < 10, `asked ${fake.asked} times`);
  fake.says.master = master;
  assert.equal(await client.set('key', 'value'), 'OK');
});

test('S11: every reconnection asks Sentinels again, whatever ended the connection', async (t) => {
  const [first, second] = [await redisFor(t), await redisFor(t)];
  const fake = await fakeSentinel(t, { master: first });
  const { client } = clientOf(t, fake);
  await nextEvent(client, 'ready');
  const endings = {
    'a kill': (node) => node.cli('CLIENT', 'KILL', 'TYPE', 'normal'),
    'disconnect(true)': () => client.disconnect(true),
    'the death of the server': (node) => node.kill()
  };
  let [current, next] = [first, second];
  for (const [what, end] of Object.entries(endings)) {
    // Under the same epoch this is no reason to leave a node that is well.
    fake.says.master = next;
    const ready = nextEvent(client, 'node');
    await end(current);
    assert.equal(await ready, nodeOf(next), what);
    [current, next] = [next, current];
  }
});

test('S13: a client that wants a replica leaves a node that is not one', async (t) => {
  const { master, replica } = await pairFor(t);
  // Listed, and promoted in the meantime.
  const promoted = await redisFor(t);
  const fake = await fakeSentinel(t, { master, replicas: [promoted] });
  const { client } = clientOf(t, fake, { role: 'replica' });
  await nextEvent(client, 'ready');
  const moved = eventually(client, 'node', (node) => node === nodeOf(replica));
  fake.says.replicas = [promoted, replica];
  await moved;
  assert.equal((await client.role())[0], 'slave');
  await assert.rejects(client.set('key', 'value'), { code: 'READONLY' });
});

test('S13: a replica that goes away, or that lost its master, is left for one that is in sync', async (t) => {
  const { master, replica } = await pairFor(t);
  const other = await redisFor(t, { replicaOf: master });
  await pollUntil(async () => (await other.cli('ROLE'))[3] === 'connected');
  const fake = await fakeSentinel(t, { master, replicas: [replica] });
  const { client } = clientOf(t, fake, { role: 'replica' });
  const nodes = nodesUsed(client);
  const arrival = (server) => pollUntil(async () => nodes.at(-1) === nodeOf(server));
  await arrival(replica);
  fake.says.replicas = [replica, other];
  replica.kill();
  await arrival(other);
  await master.cli('SET', 'key', 'new');
  await pollUntil(async () => (await client.get('key')) === 'new');
  // It says "connect" from now on, and would show what was written before.
  await other.cli('REPLICAOF', '127.0.0.1', 1);
  fake.says.replicas = [];
  await arrival(master);
  await master.cli('SET', 'key', 'newer');
  assert.equal(await client.get('key'), 'newer');
});

test('S13: reads that a replica rejects with MASTERDOWN are answered by another node', async (t) => {
  const { master, replica } = await pairFor(t, { args: ['replica-serve-stale-data no'] });
  const fake = await fakeSentinel(t, { master, replicas: [replica] });
  const { client } = clientOf(t, fake, { role: 'replica' });
  assert.equal(await nextEvent(client, 'node'), nodeOf(replica));
  await master.cli('SET', 'key', 'value');
  fake.says.replicas = [];
  await replica.cli('REPLICAOF', '127.0.0.1', 1);
  assert.equal(await client.get('key'), 'value');
});

test('S18: an announcement triggers a role check, and does not replace it', async (t) => {
  const { master, replica } = await pairFor(t);
  const { fake, client } = await listening(t, master);
  const nodes = nodesUsed(client);
  await replica.cli('CONFIG', 'RESETSTAT');
  fake.publish('+switch-master', `${NAME} ${addressOf(master).join(' ')} ${addressOf(replica).join(' ')}`);
  // The replica is dialled because of it; its answer must come before this test goes on.
  await pollUntil(async () => /cmdstat_role:/.test(await replica.cli('INFO', 'commandstats')));
  assert.equal(await client.set('key', 'value'), 'OK');
  assert.deepEqual(nodes, []);
  // And a change that nobody announced is noticed all the same.
  await replica.cli('REPLICAOF', 'NO', 'ONE');
  fake.says = { master: replica, epoch: 2 };
  await eventually(client, 'node', (node) => node === nodeOf(replica));
});

test('S25: a Sentinel in TILT mode is reported', async (t) => {
  const { fake, client } = await listening(t, await redisFor(t));
  const warning = nextEvent(client, 'warning');
  fake.publish('+tilt', '#tilt mode entered');
  assert.equal((await warning).code, 'REDIS_SENTINEL_TILT');
  assert.equal(await client.set('key', 'value'), 'OK');
});

test('S25: a Sentinel that entered TILT mode before the client subscribed is reported, too', async (t) => {
  const master = await redisFor(t);
  const fake = await fakeSentinel(t, {
    master,
    info: '# Sentinel\r\nsentinel_masters:1\r\nsentinel_tilt:1\r\n'
  });
  const { client } = clientOf(t, fake);
  assert.equal((await nextEvent(client, 'warning')).code, 'REDIS_SENTINEL_TILT');
  assert.equal(await client.set('key', 'value'), 'OK');
});

test('no write fails if the Sentinels report a busy master under another address', async (t) => {
  const master = await redisFor(t);
  const { proxies } = await proxiesFor(t, [master, master]);
  const { fake, client } = await listening(t, proxies[0]);

  // A busy server reads the last writes of the old connection together with the command that closes it.
  const { client: neighbour } = clientFor(t, { host: master.host, port: master.port });
  const slowScript = () => neighbour.eval('for i = 1, 3000000 do end', 0).then(slowScript, () => {});
  slowScript();
  slowScript();
  const writes = [];
  const writing = setInterval(() => writes.push(client.incr('n').catch(({ code }) => code)), 1);
  t.after(() => clearInterval(writing));

  for (let round = 1; round <= 10; round++) {
    const [from, to] = [fake.says.master, proxies[round % 2]];
    await Promise.all([from.setMode('pass'), to.setMode('delay', 5)]);
    fake.says = { master: to };
    // This event makes the client ask. An announcement of the new address would also make it hold writes.
    fake.publish('+failover-end', `master ${NAME} ${addressOf(to).join(' ')}`);
    await eventually(client, 'node', (node) => node === nodeOf(to));
  }
  clearInterval(writing);

  const results = await Promise.all(writes);
  assert.deepEqual(
    results.filter((result, i) => result !== i + 1),
    []
  );
});
