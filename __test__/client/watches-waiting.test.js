// test: quick
'use strict';

// When several callers watch keys, each transaction waits for the result of the one before it.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { createHelpers } = require('../..');
const { stateOf } = require('../../lib/client/handle');
const { startDelayProxy } = require('../../scripts/servers/delay-proxy');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

const OK = [[null, 'OK']];

/** Starts a server, and connects the helpers to it with this round trip. */
async function setUp(t, { roundTrip = 10, ...options } = {}) {
  const server = await startRedis();
  const proxy = await startDelayProxy(server, roundTrip);
  const helpers = createHelpers({ host: proxy.host, port: proxy.port, ...options });
  t.after(() => {
    helpers.client.disconnect();
    proxy.stop();
    return server.stop();
  });
  helpers.client.on('error', () => {});
  return { server, ...helpers };
}

/** Lets callers watch a key each and send their transactions. `open` has those without a result. */
async function sendTransactions(client, count) {
  const keys = Array.from({ length: count }, (_, i) => `k${i}`);
  await Promise.all(keys.map((key) => client.watch(key)));
  const open = new Set(keys);
  const write = (key) =>
    client
      .multi()
      .set(key, 'mine')
      .exec()
      .finally(() => open.delete(key));
  return { open, results: Promise.all(keys.map(write)) };
}

// This test runs alone, because the watch would expire while concurrent tests stall the process to start their servers.
it('the time that a caller waits behind other transactions does not expire its WATCH', async (t) => {
  const { client, server } = await setUp(t);
  await client.ping();
  await client.watch('slow');
  const { results } = await sendTransactions(client, 150);
  await Promise.all([results, client.set('behind them', 1)]);
  await server.cli('SET', 'slow', 'theirs');
  // The next EXEC meets the change, and the client then drops the watches that have expired.
  await client.watch('last');
  assert.equal(await client.multi().set('last', 1).exec(), null);
  assert.equal(await client.multi().set('slow', 'mine').exec(), null);
});

describe('while watched transactions wait for each other', { concurrency: true }, () => {
  it('a read of another key passes them, and a read of their key does not', async (t) => {
    const { client, createSet } = await setUp(t);
    const { open, results } = await sendTransactions(client, 40);
    createSet('calls', ['x']);
    client.unwatch();
    const dependent = client.get('k39');
    await client.get('other');
    assert.ok(open.size > 20, `${open.size} are left`);
    assert.equal(await dependent, 'mine');
    assert.deepEqual(await results, Array(40).fill(OK));
  });

  it("a later caller's WATCH waits behind them, so a change of its key does not abort them", async (t) => {
    const { client, server } = await setUp(t);
    const { open, results } = await sendTransactions(client, 20);
    const watched = client.watch('contended');
    while (open.size > 1) await server.cli('INCR', 'contended');
    assert.deepEqual(await results, Array(20).fill(OK));
    assert.equal(await watched, 'OK');
  });

  it('a deadline holds for a read behind a waiting WATCH', async (t) => {
    const { client, server } = await setUp(t);
    await client.ping();
    const { results } = await sendTransactions(client, 5);
    server.pause();
    client.watch('late');
    const late = client.withOptions({ deadline: 100 });
    await assert.rejects(late.get('other'), { code: 'ERR_REDIS_DEADLINE', executed: 'no' });
    server.resume();
    assert.deepEqual(await results, Array(5).fill(OK));
  });

  const BEHIND_THEM = {
    nothing: () => {},
    "a helper's transaction": ({ createSet }) => createSet('calls', ['x']),
    UNWATCH: ({ client }) => client.unwatch()
  };
  for (const [what, send] of Object.entries(BEHIND_THEM))
    it(`a WATCH behind them and ${what} detects a change at any time`, async (t) => {
      const changeWhenLeft = async (left) => {
        const helpers = await setUp(t, { roundTrip: 40 });
        const { client, server } = helpers;
        const { open, results } = await sendTransactions(client, 5);
        send(helpers);
        client.watch('version');
        await client.get('data');
        while (open.size > left) await sleep(1);
        await server.cli('INCR', 'version');
        await results;
        return client.multi().set('data', 'mine').exec();
      };
      assert.deepEqual(await Promise.all([4, 3, 2, 1, 0].map(changeWhenLeft)), Array(5).fill(null));
    });

  it('a WATCH does not conflict with an earlier write of its key that waits too', async (t) => {
    const { client } = await setUp(t);
    const { results } = await sendTransactions(client, 5);
    client.set('late', 'first');
    await client.watch('late');
    assert.deepEqual(await client.multi().set('late', 'second').exec(), OK);
    assert.deepEqual(await results, Array(5).fill(OK));
  });

  it('a WATCH resolves only after a waiting transaction has written its key', async (t) => {
    const { client, server } = await setUp(t);
    await sendTransactions(client, 10);
    await client.watch('k9');
    assert.equal(await server.cli('GET', 'k9'), 'mine');
  });

  it("a single caller's next WATCH does not abort its waiting transaction", async (t) => {
    const { client, server, createSet } = await setUp(t, { roundTrip: 100 });
    await client.watch('a');
    createSet('calls', ['x']);
    const result = client.multi().set('a', 'mine').exec();
    client.watch('b');
    await pollUntil(async () => (await server.cli('EXISTS', 'calls')) === 1);
    await server.cli('SET', 'b', 'theirs');
    assert.deepEqual(await result, OK);
  });

  it('an abandoned WATCH expires on a slow network', { timeout: 60_000 }, async (t) => {
    const { client } = await setUp(t, { roundTrip: 250 });
    await client.ping();
    await client.watch('n');
    for (let count = 0; count < 2; count++) {
      do await client.watch('n');
      while (!(await client.multi().incr('n').exec()));
    }
    assert.equal(await client.get('n'), '2');
  });

  it('a deadline holds', async (t) => {
    const { client, server } = await setUp(t);
    await client.ping();
    const { results } = await sendTransactions(client, 5);
    server.pause();
    const late = client.withOptions({ deadline: 100 });
    await assert.rejects(late.set('other', 1), { code: 'ERR_REDIS_DEADLINE', executed: 'no' });
    server.resume();
    assert.deepEqual(await results, Array(5).fill(OK));
  });

  it('the queue limit holds without a connection', async (t) => {
    const { client, server } = await setUp(t, { queueMaxCommands: 20 });
    await Promise.all(['a', 'b', 'c'].map((key) => client.watch(key)));
    await Promise.all([once(client, 'close'), server.stop()]);
    for (const key of ['a', 'b', 'c']) client.multi().set(key, 1).exec();
    const writes = Array.from({ length: 30 }, () => client.set('other', 1));
    await assert.rejects(writes.at(-1), { code: 'ERR_REDIS_QUEUE_FULL' });
  });
});

it('a transaction conflicts if the server has not watched its key again after another EXEC', async (t) => {
  const server = await startRedis();
  t.after(() => server.stop());
  await server.cli('ACL', 'SETUSER', 'app', 'on', '>secret', '~*', '+@all');
  const { client } = clientFor(t, { port: server.port, username: 'app', password: 'secret' });
  await Promise.all([client.watch('a'), client.watch('b')]);
  await server.cli('ACL', 'SETUSER', 'app', '-watch');
  assert.deepEqual(await client.multi().set('a', 1).exec(), OK);
  await server.cli('SET', 'b', 'theirs');
  assert.equal(await client.multi().set('b', 'mine').exec(), null);
});

for (const [name, options, ofCall] of [
  ['its deadline', {}, { deadline: 1000 }],
  ['commandDeadline', { commandDeadline: 1000 }, {}]
])
  it(`a conflict is reported at ${name} although another caller has not sent its transaction`, async (t) => {
    const { client, server } = await setUp(t, { roundTrip: 0, ...options });
    await Promise.all([client.watch('k'), client.watch('k')]);
    stateOf(client).core.watches.timeout = 600_000;
    await server.cli('SET', 'k', 'theirs');
    const conflict = client.withOptions(ofCall).multi().set('k', 'mine').exec();
    assert.equal(await Promise.race([conflict, sleep(20_000, 'late', { ref: false })]), null);
  });

it('with CLIENT TRACKING, a transaction that returns null has not been executed', async (t) => {
  const { client } = await setUp(t, { protocol: 3, roundTrip: 0 });
  await client.client('TRACKING', 'ON');
  const increment = async () => {
    do await client.watch('n');
    while (!(await client.multi().incr('n').exec()));
  };
  await Promise.all(Array.from({ length: 8 }, increment));
  assert.equal(await client.get('n'), '8');
});

// In a burst, the server serves other clients between an EXEC and the WATCH that restores the other callers' keys.
it('conflicts neither interrupt the watch of another key, nor delay a later write', async (t) => {
  const { client, server } = await setUp(t, { roundTrip: 100, commandTimeout: 3000 });
  await Promise.all(['other', ...Array(50).fill('k')].map((key) => client.watch(key)));

  const results = Array.from({ length: 50 }, () => client.multi().incr('k').exec());
  const other = client.multi().set('other', 'mine').exec();
  assert.equal(await client.set('later', 'value'), 'OK');

  assert.deepEqual(await Promise.all(results), [[[null, 1]], ...Array(49).fill(null)]);
  assert.deepEqual(await other, OK);
  assert.match(await server.cli('INFO', 'commandstats'), /cmdstat_exec:calls=2,/);
});

it('a conflict ends the watches of all keys of its caller', async (t) => {
  const { client, server } = await setUp(t);
  await Promise.all([client.watch('k'), client.watch('k', 'own'), client.watch('other')]);
  const results = [client.multi().incr('k').exec(), client.multi().incr('k').incr('own').exec()];
  assert.deepEqual(await Promise.all(results), [[[null, 1]], null]);

  await server.cli('SET', 'own', 'theirs');
  assert.deepEqual(await client.multi().set('other', 'mine').exec(), OK);
});
