'use strict';

// Programs with commands that block. An item arrives only after the server has blocked, so each run takes the same path.

const assert = require('node:assert/strict');

/** No round reaches this timeout. */
const LONG_SECONDS = 100;
const LONG_MS = 1000 * LONG_SECONDS;
const BOUNDED = { blockingTimeout: LONG_MS };

const STREAMS = Array.from({ length: 50 }, (_, i) => `room:${i}`);
const [BUSY_STREAM, ...QUIET_STREAMS] = STREAMS;

/**
 * A way to wait for an item. `take` blocks, and `give` adds the item of a round and returns the expected reply.
 * @typedef {object} Consumer
 * @property {(other: any) => Promise<unknown>} [seed]
 * @property {(client: any, n: number) => Promise<unknown>} take
 * @property {(other: any, n: number) => Promise<unknown>} give
 */

/** @returns {Consumer} */
const fromList = (take, replyWith) => ({
  take,
  give: (other, n) => other.rpush('jobs', `job ${n}`).then(() => replyWith(`job ${n}`))
});

/** @returns {Consumer} */
const fromStream = (take, seed) => ({
  seed,
  take,
  async give(other, n) {
    const id = await other.xadd(BUSY_STREAM, `${n}-0`, 'text', 'new');
    return [[BUSY_STREAM, [[id, ['text', 'new']]]]];
  }
});

const fillStreams = (other) => Promise.all(STREAMS.map((key) => other.xadd(key, '1-0', 'text', 'earlier')));

const blpop = fromList(
  (client) => client.blpop('jobs', LONG_SECONDS),
  (job) => ['jobs', job]
);
const blmove = fromList(
  (client) => client.blmove('jobs', 'active', 'LEFT', 'RIGHT', 0),
  (job) => job
);
const popInPipeline = fromList(
  (client) => client.pipeline().set('state', 'idle').blpop('jobs', LONG_SECONDS).set('state', 'busy').exec(),
  (job) => ['OK', ['jobs', job], 'OK'].map((reply) => [null, reply])
);
const bzpopmin = {
  take: (client) => client.bzpopmin('jobs', LONG_SECONDS),
  give: (other, n) => other.zadd('jobs', n, 'job').then(() => ['jobs', 'job', `${n}`])
};

const xreadFromId = fromStream((client, n) =>
  client.xread('BLOCK', LONG_MS, 'STREAMS', BUSY_STREAM, `${n - 1}-0`)
);
/** A loop knows the last id only of a stream that has had an entry. It keeps `$` for the others. */
const xreadNew = fromStream(
  (client, n) =>
    client.xread('BLOCK', LONG_MS, 'STREAMS', ...STREAMS, `${n - 1}-0`, ...QUIET_STREAMS.map(() => '$')),
  fillStreams
);
const xreadgroup = fromStream(
  async (client, n) => {
    const reply = await client.xreadgroup(
      'GROUP',
      'all',
      'me',
      'BLOCK',
      LONG_MS,
      'STREAMS',
      BUSY_STREAM,
      '>'
    );
    assert.equal(await client.xack(BUSY_STREAM, 'all', `${n}-0`), 1);
    return reply;
  },
  (other) => other.xgroup('CREATE', BUSY_STREAM, 'all', '$', 'MKSTREAM')
);

/**
 * @param {Consumer} consumer
 * @param {{options?: object, before?: boolean, during?: boolean}} [variant] whether the same client has a GET pending
 *   when it calls the blocking command, and whether it calls one while that command blocks
 * @returns {import('./measure').Program}
 */
const loop =
  ({ seed, take, give }, { options, before, during } = {}) =>
  async ({ connect, other, blocked, passesBlockedCommands }) => {
    await Promise.all([seed?.(other), other.set('setting', 'value')]);
    const client = connect(options);
    const read = async () => assert.equal(await client.get('setting'), 'value');
    await read();

    return async (n) => {
      const earlier = before && read();
      const taken = take(client, n);
      await Promise.all([earlier, blocked()]);
      const later = during && read();
      // Otherwise the item would race with the connection that the GET opens.
      if (passesBlockedCommands) await later;

      const expected = await give(other, n);
      assert.deepEqual(await taken, expected);
      await later;
    };
  };

/** @returns {import('./measure').Program} a loop whose command always times out */
const idleLoop =
  (take, options) =>
  async ({ connect, other }) => {
    await fillStreams(other);
    const client = connect(options);
    await client.ping();
    return { rounds: 3, round: async () => assert.equal(await take(client), null) };
  };

/** A late reply must not count as a lost one, however busy the machine is. */
const SOON_BOUNDED = { blockingTimeout: 40, blockingTimeoutGrace: LONG_MS };

const writeAndWait = async (client, key) => {
  assert.equal(await client.set(key, 'paid'), 'OK');
  assert.equal(await client.wait(1, LONG_MS), 1);
};

async function waitInPipeline(client, key) {
  const results = await client.pipeline().set(key, 'paid').wait(1, LONG_MS).publish('paid', key).exec();
  assert.deepEqual(results.flat(), [null, 'OK', null, 1, null, 0]);
}

/** @returns {import('./measure').Program} in each round, this many callers share a client */
const callers =
  (count, call) =>
  ({ connect }) => {
    const client = connect();
    return (n) => Promise.all(Array.from({ length: count }, (_, i) => call(client, `order:${n}:${i}`)));
  };

/** @type {Record<string, import('./measure').Program>} */
module.exports = {
  BLPOP: loop(blpop),
  BLMOVE: loop(blmove),
  BZPOPMIN: loop(bzpopmin),
  'BLPOP after a pending command': loop(blpop, { before: true }),
  'BLPOP with a command during it': loop(blpop, { during: true }),
  'BLPOP with blockingTimeout': loop(blpop, { options: BOUNDED }),
  'BLPOP in the middle of a pipeline': loop(popInPipeline),
  'BLPOP that times out': idleLoop((client) => client.blpop('jobs', 0.01)),
  'BLPOP that times out, with blockingTimeout': idleLoop(
    (client) => client.blpop('jobs', 0.01),
    SOON_BOUNDED
  ),
  'BLPOP that blockingTimeout ends': idleLoop((client) => client.blpop('jobs', 0), SOON_BOUNDED),

  'XREAD from an id': loop(xreadFromId),
  'XREAD from an id, with commands before and during it': loop(xreadFromId, { before: true, during: true }),
  'XREAD from $': loop(xreadNew),
  'XREAD from $ after a pending command': loop(xreadNew, { before: true }),
  'XREAD from $ with a command during it': loop(xreadNew, { during: true }),
  'XREAD from $ with commands before and during it': loop(xreadNew, { before: true, during: true }),
  'XREAD from $ with blockingTimeout': loop(xreadNew, { options: BOUNDED }),
  'XREAD from $ with blockingTimeout, after a pending command': loop(xreadNew, {
    options: BOUNDED,
    before: true
  }),
  'XREAD from $ that blockingTimeout ends': idleLoop(
    (client) => client.xread('BLOCK', 0, 'STREAMS', ...STREAMS, ...STREAMS.map(() => '$')),
    SOON_BOUNDED
  ),
  'XREADGROUP and XACK': loop(xreadgroup),
  'XREADGROUP and XACK, with a command during it': loop(xreadgroup, { during: true }),

  'WAIT after a write': callers(1, writeAndWait),
  'WAIT of 10 callers': callers(10, writeAndWait),
  'WAIT in the middle of a pipeline': callers(1, waitInPipeline),
  'WAIT in the middle of 10 pipelines': callers(10, waitInPipeline)
};
