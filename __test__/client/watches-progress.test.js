// test: quick
'use strict';

// Callers share a client and arrive steadily. Some of them never send their transaction.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { after, before, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { startDelayProxy } = require('../../scripts/servers/delay-proxy');
const { seeded } = require('../../scripts/servers/seeded');
const { clientFor, withClient } = require('../support/fixtures');

const SEEDS = process.env.LONG_TESTS ? 12 : 4;
/** Traffic goes on until the observed callers have finished, but for at most this long. */
const TRAFFIC_LIMIT_MS = 80_000;
/** Callers also arrive this many round trips apart, so that a busy machine gets no more updates than it can run. */
const ROUND_TRIPS_BETWEEN_CALLERS = 4;

/** The ways in which callers watch a key and read it. */
const READERS = {
  'await WATCH': (client, key) => client.watch(key).then(() => client.get(key)),
  'await WATCH together with the read': (client, key) =>
    Promise.all([client.watch(key), client.get(key)]).then(([, value]) => value),
  'do not await WATCH': (client, key) => {
    client.watch(key).catch(() => {});
    return client.get(key);
  }
};

/** Adds 1 to a key, and repeats that after a conflict. */
async function increment(client, key, { read = READERS['await WATCH'], pause = 0 } = {}) {
  for (;;) {
    const value = Number(await read(client, key));
    if (pause > 0) await sleep(pause);
    const replies = await client
      .multi()
      .set(key, value + 1)
      .exec();
    if (replies !== null) return;
  }
}

/**
 * Starts a caller at each interval, until the first `count` of them have finished. Then waits for the others.
 * @param {import('../..').Redis} client
 * @param {{count: number, interval: () => number}} traffic
 * @param {(index: number) => Promise<unknown>} call
 */
async function underTraffic(client, { count, interval }, call) {
  const end = performance.now() + TRAFFIC_LIMIT_MS;
  const callers = [];
  let finished = 0;
  while (finished < count) {
    assert.ok(performance.now() < end, `${finished} of the first ${count} callers have finished`);
    const isObserved = callers.length < count;
    const caller = call(callers.length).then(() => {
      if (isObserved) finished++;
    });
    caller.catch(() => {});
    callers.push(caller);

    await sleep(interval());
    for (let trip = 0; trip < ROUND_TRIPS_BETWEEN_CALLERS; trip++) await client.ping();
  }
  await Promise.all(callers);
}

describe('a shared WATCH under steady traffic', { concurrency: true, timeout: 120_000 }, () => {
  let direct;
  let other;
  let far;

  withClient(({ server, client }) => {
    direct = { host: server.host, port: server.port };
    other = client;
  });
  before(async () => {
    far = await startDelayProxy(direct, 10);
  });
  after(() => far.stop());

  async function connect(t, { host, port } = direct) {
    const { client } = clientFor(t, { host, port });
    await client.ping();
    return client;
  }

  for (let seed = 1; seed <= SEEDS; seed++)
    it(`lets every caller finish, and loses no update (seed ${seed})`, async (t) => {
      const random = seeded(seed);
      const client = await connect(t, seed % 2 === 0 ? far : direct);
      const hasty = client.withOptions({ deadline: 500 });
      const keys = [0, 1, 2].map((index) => `seed${seed}:${index}`);
      const added = keys.map(() => 0);

      const KINDS = {
        update: (index) => increment(client, keys[index]).then(() => added[index]++),
        unwatch: (index) => READERS['await WATCH'](client, keys[index]).then(() => client.unwatch()),
        'just return': (index) => READERS['await WATCH'](client, keys[index]),
        // It has a key of its own, because an update that reaches its deadline may have been executed.
        'short deadline': () => increment(hasty, `seed${seed}:hasty`).catch(() => {}),
        'other client': () => other.incr(keys[0]).then(() => added[0]++)
      };
      const kinds = [...Array(12).fill('update'), ...Object.keys(KINDS)];

      await Promise.all([client.watch(keys[1]), client.watch(`seed${seed}:hasty`)]);
      const traffic = { count: 60, interval: () => random(60) };
      await underTraffic(client, traffic, () => KINDS[kinds[random(kinds.length)]](random(keys.length)));
      assert.deepEqual((await other.mget(keys)).map(Number), added);
    });

  it('makes progress although every second caller just returns', async (t) => {
    const client = await connect(t);
    await underTraffic(client, { count: 20, interval: () => 50 }, (index) =>
      index % 2 === 0 ? READERS['await WATCH'](client, 'returns') : increment(client, 'returns')
    );
  });

  it('is delayed only once by a caller that sends no transaction', async (t) => {
    const client = await connect(t);
    await client.watch('once');
    await underTraffic(client, { count: 10, interval: () => 50 }, () => increment(client, 'once'));

    for (let update = 0; update < 5; update++) {
      await client.watch('once');
      assert.notEqual(await client.multi().incr('once').exec(), null);
    }
  });

  it('is not delayed by callers that send UNWATCH beside each other', async (t) => {
    const client = await connect(t);
    const keys = ['one', 'another'];
    await Promise.all(keys.map((key) => client.watch(key).then(() => client.unwatch())));

    for (const key of [...keys, ...keys]) {
      await client.watch(key);
      assert.notEqual(await client.multi().incr(key).exec(), null);
    }
  });

  it('aborts at most one transaction for an UNWATCH that no caller could be found for', async (t) => {
    const client = await connect(t);
    await Promise.all(['left', 'right'].map((key) => client.watch(key).then(() => client.unwatch())));
    await increment(client, 'left');

    const plain = () => client.multi().incr('left').exec();
    await plain();
    assert.notEqual(await plain(), null);
  });

  /** Returns a WATCH that is held, because an abandoned watch has kept other callers from updating its key. */
  async function heldWatch(client, key) {
    await client.watch(key);
    await increment(client, key);
    for (;;) {
      const watched = client.watch(key);
      const isHeld = await Promise.race([
        watched.then(() => false),
        client.ping().then(() => sleep(20, true))
      ]);
      if (isHeld) return { watched };

      client
        .multi()
        .incr(key)
        .exec()
        .catch(() => {});
      await sleep(50);
    }
  }

  /** Returns a transaction whose conflict waits, because a third caller has not sent its transaction. */
  async function waitingConflict(client, key) {
    await Promise.all([client.watch(key), client.watch(key), client.watch(key)]);
    await client.multi().incr(key).exec();
    return { conflict: client.multi().incr(key).exec() };
  }

  it('does not abort a transaction on other keys when a held WATCH goes on', async (t) => {
    const client = await connect(t);
    await (await heldWatch(client, 'held')).watched;
    assert.notEqual(await client.multi().incr('not held').exec(), null);
  });

  it('ends a held WATCH when the client closes', async (t) => {
    const client = await connect(t);
    const { watched } = await heldWatch(client, 'closed');
    client.disconnect();
    await once(client, 'end');
    assert.equal(await Promise.race([watched, sleep(0, 'still held')]), 'OK');
  });

  for (const close of ['quit', 'disconnect'])
    it(`reports a conflict that waits for another caller at ${close}()`, async (t) => {
      const client = await connect(t);
      const key = `conflict at ${close}`;
      const { conflict } = await waitingConflict(client, key);

      client[close]();
      await once(client, 'end');
      assert.equal(await Promise.race([conflict, sleep(0, 'still waiting')]), null);
    });

  it('aborts the transaction of a held caller after disconnect() and connect()', async (t) => {
    const client = await connect(t);
    const { watched } = await heldWatch(client, 'reopened');
    client.disconnect();
    await once(client, 'end');
    await client.connect();

    await watched;
    assert.equal(await client.multi().set('reopened', 'unprotected').exec(), null);
    await increment(client, 'reopened');
  });

  it('loses no update of a caller that retries after disconnect() and connect()', async (t) => {
    const client = await connect(t);
    const key = 'retried';
    const { conflict } = await waitingConflict(client, key);
    client.disconnect();
    await once(client, 'end');
    await client.connect();

    assert.equal(await conflict, null);
    await client.watch(key);
    const retry = client.multi().incr(key).exec();
    assert.equal(await client.multi().set(key, 'outdated').exec(), null);
    await retry;
    await increment(client, key);
  });

  it('reports a waiting conflict when a client that was reconnecting is closed and opened at once', async (t) => {
    const { client } = clientFor(t, { ...direct, retryStrategy: () => 60_000 });
    const key = 'reopened at once';
    const { conflict } = await waitingConflict(client, key);
    const id = await client.client('ID');
    await Promise.all([once(client, 'reconnecting'), other.client('KILL', 'ID', id)]);

    client.disconnect();
    await client.connect();
    assert.equal(await Promise.race([conflict, sleep(0, 'still waiting')]), null);
  });

  it('makes progress for a single caller whose deadline is short', async (t) => {
    const client = await connect(t);
    await client.watch('short');
    for (let update = 0; update < 3; update++)
      await increment(client.withOptions({ deadline: 400 }), 'short');
    assert.equal(await other.get('short'), '3');
  });

  // At any time, one of these callers has yet to send its transaction. That looks like an abandoned WATCH.
  for (const [how, read] of Object.entries(READERS))
    it(`loses no update of slow callers that overlap and ${how}`, async (t) => {
      const client = await connect(t);
      const key = `slow ${how}`;
      const callers = [];
      for (let index = 0; index < 12; index++) {
        callers.push(increment(client, key, { read, pause: 210 }), other.incr(key));
        await sleep(200);
      }
      await Promise.all(callers);
      assert.equal(await other.get(key), '24');
    });

  it('loses no update of callers that watch two keys one after the other', async (t) => {
    const client = await connect(t);
    const read = (redis, key) => READERS['await WATCH'](redis, key).finally(() => redis.watch('second'));
    let added = 0;
    await underTraffic(client, { count: 30, interval: () => 50 }, async (index) => {
      if (index === 0 || index === 5) return increment(client, 'second');
      await increment(client, 'first', { read: index % 2 === 1 ? read : undefined });
      added++;
    });
    assert.equal(Number(await other.get('first')), added);
  });

  it("does not take a caller's UNWATCH for that of one of several callers of another key", async (t) => {
    const client = await connect(t);
    await client.watch('given up');
    await client.multi().set('unrelated', 1).exec();

    const watched = [client.watch('contended'), client.watch('contended')];
    const reads = [client.get('contended'), client.get('contended')];
    const changed = client.incr('contended');
    await Promise.all(watched);
    client.unwatch();
    const write = (value) =>
      client
        .multi()
        .set('contended', Number(value) + 1)
        .exec();
    const results = await Promise.all(reads.map((read) => read.then(write)));
    assert.deepEqual([await changed, ...results], [1, null, null]);
  });
});
