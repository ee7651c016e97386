'use strict';

// Programs with commands that do not block.

const assert = require('node:assert/strict');
const { nextEvent } = require('../../support/next-event');

const range = (length) => Array.from({ length }, (_, i) => i);
const succeeded = (replies) => replies.map((reply) => [null, reply]);

/**
 * @param {(client: any, n: number, other: any) => Promise<unknown>} round
 * @param {object} [options] of the client
 * @returns {import('./measure').Program}
 */
const onClient =
  (round, options) =>
  ({ connect, other }) => {
    const client = connect(options);
    return (n) => round(client, n, other);
  };

/** Five writes and five reads, in a pipeline or a transaction. */
async function writeAndRead(batch, n) {
  for (const i of range(5)) batch.incrby(`count:${n}:${i}`, n).get(`count:${n}:${i}`);
  assert.deepEqual(await batch.exec(), succeeded(range(5).flatMap(() => [n, `${n}`])));
}

async function burst(client, n) {
  const counts = await Promise.all(range(20).map((i) => client.incr(`count:${n}:${i}`)));
  assert.deepEqual(counts, Array(20).fill(1));
}

const ADD = "return redis.call('INCRBY', KEYS[1], ARGV[1])";
const WITH_SCRIPT = { scripts: { add: { numberOfKeys: 1, lua: ADD } } };

const MEMBERS = range(300).map((i) => `member:${1000 + i}`);
const PAIRS = MEMBERS.flatMap((member) => ['1', member]);

/** @returns {import('./measure').Program} */
const scanning =
  (seed, scan) =>
  async ({ connect, other }) => {
    await seed(other);
    const client = connect();
    const round = async () => {
      const members = new Set((await scan(client)).flat().filter((item) => item !== '1'));
      assert.deepEqual([...members].sort(), MEMBERS);
    };
    return { round, rounds: 1 };
  };

const PAGE = { count: 20 };
const seedKeys = (other) => other.mset(PAIRS.toReversed());

async function scanByCursor(client) {
  const pages = [];
  let cursor = '0';
  do {
    const [next, keys] = await client.scan(cursor, 'MATCH', 'member:*', 'COUNT', PAGE.count);
    pages.push(keys);
    cursor = next;
  } while (cursor !== '0');
  return pages;
}

/** @returns {import('./measure').Program} */
const listening =
  (subscribe, event, options) =>
  async ({ connect }) => {
    const [subscriber, publisher] = [connect(options), connect(options)];
    await subscribe(subscriber);
    return async (n) => {
      const heard = new Promise((resolve) => subscriber.once(event, (...args) => resolve(args.at(-1))));
      assert.equal(await publisher.publish('news', `item ${n}`), 1);
      assert.equal(await heard, `item ${n}`);
    };
  };

/** Reads a watched key, and writes it in a transaction. */
async function update(client, key, meanwhile) {
  await client.watch(key);
  const value = Number(await client.get(key));
  await meanwhile?.();
  return client
    .multi()
    .set(key, value + 1)
    .exec();
}

const WATCH_ROUNDS = {
  'WATCH and EXEC': async (client) => assert.deepEqual(await update(client, 'stock'), succeeded(['OK'])),
  'WATCH with a conflict': async (client, n, other) =>
    assert.equal(await update(client, 'stock', () => other.set('stock', n)), null),
  'WATCH and UNWATCH': async (client) => {
    assert.equal(await client.watch('stock', 'price'), 'OK');
    assert.equal(await client.get('stock'), null);
    assert.equal(await client.unwatch(), 'OK');
  },
  'WATCH of 5 callers': async (client) => {
    const results = await Promise.all(range(5).map((i) => update(client, `stock:${i}`)));
    assert.deepEqual(results, Array(5).fill(succeeded(['OK'])));
  }
};

const watchPrograms = Object.entries(WATCH_ROUNDS).flatMap(([title, round]) =>
  [true, false].map((sharedWatch) => [
    `${title}, sharedWatch: ${sharedWatch}`,
    onClient(round, { sharedWatch })
  ])
);

/** @type {Record<string, import('./measure').Program>} */
module.exports = {
  GET: onClient(async (client, n, other) => {
    await other.set('name', n);
    assert.equal(await client.get('name'), `${n}`);
  }),
  SET: onClient(async (client, n) => assert.equal(await client.set('name', n), 'OK')),
  INCR: onClient(async (client, n) => assert.equal(await client.incr(`count:${n}`), 1)),
  'a burst of commands': onClient(burst),
  'a burst with enableAutoPipelining': onClient(burst, { enableAutoPipelining: true }),

  'a pipeline': onClient((client, n) => writeAndRead(client.pipeline(), n)),
  'MULTI and EXEC': onClient((client, n) => writeAndRead(client.multi(), n)),
  'MULTI and EXEC without a pipeline': onClient(async (client, n) => {
    await client.multi({ pipeline: false });
    await client.incrby(`count:${n}`, n);
    assert.deepEqual(await client.exec(), succeeded([n]));
  }),
  'MULTI and DISCARD': onClient(async (client) => {
    await client.multi({ pipeline: false });
    await client.incr('count');
    assert.equal(await client.discard(), 'OK');
    assert.equal(await client.get('count'), null);
  }),
  ...Object.fromEntries(watchPrograms),

  EVAL: onClient(async (client, n) => assert.equal(await client.eval(ADD, 1, `count:${n}`, n), n)),
  'SCRIPT LOAD and EVALSHA': onClient(async (client, n) =>
    assert.equal(await client.evalsha(await client.script('LOAD', ADD), 1, `count:${n}`, n), n)
  ),
  'defineCommand()': onClient(
    async (client, n) => assert.equal(await client.add(`count:${n}`, n), n),
    WITH_SCRIPT
  ),
  'defineCommand() in a pipeline and a transaction': onClient(async (client, n) => {
    assert.deepEqual(await client.pipeline().add(`count:${n}`, n).exec(), succeeded([n]));
    assert.deepEqual(await client.multi().add(`count:${n}`, n).exec(), succeeded([2 * n]));
  }, WITH_SCRIPT),
  'defineCommand() with a new script for each call': onClient(async (client, n) => {
    client.defineCommand('generated', { numberOfKeys: 1, lua: `${ADD} + ${n}` });
    assert.equal(await client.generated(`count:${n}`, 1), n + 1);
  }),

  SCAN: scanning(seedKeys, scanByCursor),
  'scanStream()': scanning(seedKeys, (client) => client.scanStream(PAGE).toArray()),
  'sscanStream()': scanning(
    (other) => other.sadd('all', MEMBERS),
    (client) => client.sscanStream('all', PAGE).toArray()
  ),
  'hscanStream()': scanning(
    (other) => other.hset('all', PAIRS.toReversed()),
    (client) => client.hscanStream('all', PAGE).toArray()
  ),
  'zscanStream()': scanning(
    (other) => other.zadd('all', PAIRS),
    (client) => client.zscanStream('all', PAGE).toArray()
  ),

  'SUBSCRIBE and PUBLISH': listening((client) => client.subscribe('news'), 'message'),
  'SUBSCRIBE and PUBLISH with RESP3': listening((client) => client.subscribe('news'), 'message', {
    protocol: 3
  }),
  'PSUBSCRIBE and PUBLISH': listening((client) => client.psubscribe('new*'), 'pmessage'),
  'SUBSCRIBE and UNSUBSCRIBE for each message': onClient(async (client, n, other) => {
    assert.equal(await client.subscribe(`reply:${n}`), 1);
    const [channel] = await Promise.all([nextEvent(client, 'message'), other.publish(`reply:${n}`, 'done')]);
    assert.equal(channel, `reply:${n}`);
    assert.equal(await client.unsubscribe(channel), 0);
  }),

  SELECT: onClient(async (client, n) => {
    assert.equal(await client.select(n % 2), 'OK');
    assert.equal(await client.incr(`count:${n}`), 1);
  }),
  async AUTH({ connect, other }) {
    await other.acl('SETUSER', 'app', 'on', '>secret', '~*', '+@all');
    const client = connect();
    return async () => {
      assert.equal(await client.auth('app', 'secret'), 'OK');
      assert.equal(await client.acl('WHOAMI'), 'app');
    };
  },
  'CLIENT SETNAME': onClient(async (client, n) => {
    assert.equal(await client.client('SETNAME', `app-${n}`), 'OK');
    assert.equal(await client.client('GETNAME'), `app-${n}`);
  }),
  'a new client for each command, and QUIT': ({ connect }) => ({
    // If the event loop is late for the reply to QUIT, the addon reconnects in the meantime.
    hasTimedTraffic: true,
    async round(n) {
      const client = connect();
      assert.equal(await client.incr(`count:${n}`), 1);
      assert.equal(await client.quit(), 'OK');
    }
  })
};
