'use strict';

// With `sharedWatch: false`, seeded random sequences of calls must have the same results as in ioredis.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const Ioredis = require('ioredis');
const { seeded } = require('../../scripts/servers/seeded');
const { comparable, withoutExtras } = require('../support/comparable');
const { clientFor, redisFor } = require('../support/fixtures');
const { isLongRun } = require('../support/long-tests');

const SEEDS = isLongRun ? 100 : 5;
const STEPS = 100;
const KEYS = ['a', 'b', 'c'];

/** Calls that need not be awaited. Each takes the client and two keys. */
const CALLS = {
  watch: (c, a) => c.watch(a),
  watchTwo: (c, a, b) => c.watch([a, b]),
  watchByCall: (c, a) => c.callBuffer('WATCH', a),
  watchNothing: (c) => c.watch(),
  unwatch: (c) => c.unwatch(),
  read: (c, a) => c.get(a),
  write: (c, a) => c.incr(a),
  script: (c, a) => c.eval("return redis.call('incr', KEYS[1])", 1, a),
  transaction: (c, a, b) => c.multi().incr(a).get(b).exec(),
  readingTransaction: (c, a) => c.multi().get(a).exec(),
  emptyTransaction: (c) => c.multi().exec(),
  abortedTransaction: (c, a) => c.multi().incr(a).call('get', a, a).exec(),
  unwatchInTransaction: (c, a) => c.multi().unwatch().incr(a).exec(),
  watchInPipeline: (c, a, b) => c.pipeline().watch(a).get(a).get(b).exec(),
  transactionInPipeline: (c, a, b) => c.pipeline().watch(b).multi().incr(a).exec().get(a).exec(),
  discardWithoutMulti: (c) => c.discard()
};

/** Steps that begin when all earlier calls have their replies. They also take the other writer. */
const STEPS_ALONE = {
  otherWriter: (_, a, __, other) => other.incr(a),
  otherDeleter: (_, a, __, other) => other.del(a),
  select: (c, a) => c.select(Number(a === 'a')),
  async inlineTransaction(c, a) {
    return [await c.multi({ pipeline: false }), await c.incr(a), await c.exec()];
  },
  async discardedTransaction(c, a) {
    return [await c.multi({ pipeline: false }), await c.incr(a), await c.discard()];
  },
  blockingPop: (c, _, __, other) => Promise.all([c.blpop('jobs', 0), pushToBoth(other)]),
  async watchBesidePop(c, a, _, other) {
    return Promise.all([c.blpop('jobs', 0), c.watch(a), pushToBoth(other)]);
  },
  async transactionAsSubscriber(c, a) {
    await c.subscribe('news');
    const results = await Promise.allSettled([c.multi().incr(a).exec(), c.unwatch()]);
    await c.unsubscribe('news');
    return results.map(({ status }) => status);
  }
};

/** Serves a blocking pop in either database. */
const pushToBoth = (other) =>
  other.pipeline().select(1).rpush('jobs', 1).select(0).rpush('jobs', 1).exec().then(Boolean);

/** These steps are more frequent, so that many transactions conflict. */
const FREQUENT = ['watchTwo', 'otherWriter', 'transaction'].flatMap((name) => Array(4).fill(name));
const NAMES = [...Object.keys(CALLS), ...Object.keys(STEPS_ALONE), ...FREQUENT];

/** @returns {Promise<unknown[]>} each step with its result, and the data at the end */
async function play(seed, client, other) {
  const random = seeded(seed);
  const results = [];
  await Promise.all([client.unwatch(), client.select(0)]);
  await other.flushall();

  for (let n = 0; n < STEPS; n++) {
    const [name, a, b] = [NAMES, KEYS, KEYS].map((list) => list[random(list.length)]);
    const isAlone = name in STEPS_ALONE;
    if (isAlone) await Promise.all(results);

    const result = (CALLS[name] ?? STEPS_ALONE[name])(client, a, b, other).catch((error) => error);
    results.push(result.then((value) => comparable([name, a, b, value])));
    if (isAlone || random(2) === 0) await result;
  }

  const steps = await Promise.all(results);
  return [...steps, await other.pipeline().select(1).mget(KEYS).select(0).mget(KEYS).exec()];
}

describe('with sharedWatch: false', () => {
  for (const options of [{}, { keyPrefix: 'app:' }]) {
    it(`random sequences have the results of ioredis, with ${JSON.stringify(options)}`, async (t) => {
      const { host, port } = await redisFor(t);
      const [theirs, other] = [0, 1].map(() => new Ioredis({ host, port, ...options }).on('error', () => {}));
      t.after(() => [theirs, other].map((client) => client.disconnect()));
      const { client } = clientFor(t, { host, port, ...options, sharedWatch: false });

      const outcomes = new Set();
      for (let seed = 1; seed <= SEEDS; seed++) {
        const model = await play(seed, theirs, other);
        assert.deepEqual(withoutExtras(model, await play(seed, client, other)), model, `seed ${seed}`);
        for (const [name, , , value] of model) if (name === 'transaction') outcomes.add(value === null);
      }
      assert.equal(outcomes.size, 2, 'some transactions commit, and some conflict');
    });
  }
});
