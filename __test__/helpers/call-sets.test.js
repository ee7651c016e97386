'use strict';

// The set of each account's calls, and the mark that a purge leaves on a large platform.

const assert = require('node:assert/strict');
const { hash } = require('node:crypto');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const { setImmediate: turn } = require('node:timers/promises');
const {
  CALL_SET,
  MARK,
  MINUTE_MS,
  THRESHOLD,
  listedSids,
  setStatus,
  storeHistory
} = require('../support/call-history');
const { redisFor } = require('../support/fixtures');
const { olderRdh, ours, rdh } = require('../support/implementations');
const { pollUntil } = require('../support/poll-until');
const { RecordingLogger } = require('../support/recording-logger');

/** One call in 1,000 belongs to the account `small`. */
const accountOf = (at) => (at % 1000 === 0 ? 'small' : 'large');
const sidsOf = (calls, account) => calls.filter((it) => it.accountSid === account).map((it) => it.callSid);

async function setUp(t, options) {
  const server = await redisFor(t);
  const logger = new RecordingLogger();
  const create = (library, more) => {
    const helpers = library({ host: server.host, port: server.port, ...more }, logger);
    t.after(() => helpers.client.disconnect());
    return helpers;
  };
  return { server, logger, create, own: create(ours, options) };
}

describe('on a large platform', () => {
  for (const options of [{}, { keyPrefix: 'app:', stringNumbers: true }, { replyMapping: 'resp3' }]) {
    it(`a list after a purge has all calls in order, with ${JSON.stringify(options)}`, async (t) => {
      const { own, create, logger } = await setUp(t, options);
      const calls = await storeHistory(own.client, THRESHOLD, accountOf);
      assert.equal(await own.purgeCalls(), 0);
      assert.equal(Number(await own.client.exists(MARK)), 1);
      await setStatus(create(olderRdh, { keyPrefix: options.keyPrefix }), 'large', 'new');

      assert.deepEqual(await listedSids(own, 'large'), [...sidsOf(calls, 'large'), 'new']);
      const inbound = sidsOf(
        calls.filter((_, at) => at % 2 === 1),
        'large'
      );
      assert.deepEqual(await listedSids(own, { accountSid: 'large', direction: 'inbound' }), inbound);
      assert.deepEqual(logger.lines.error, []);
    });
  }

  it('a list of a small account does not read the older calls of other accounts', async (t) => {
    const { own, server } = await setUp(t);
    const calls = await storeHistory(own.client, THRESHOLD, accountOf);
    const bytesOfList = async () => {
      await server.cli('CONFIG', 'RESETSTAT');
      assert.deepEqual(await listedSids(own, 'small'), sidsOf(calls, 'small'));
      return Number(/total_net_output_bytes:(\d+)/.exec(await server.cli('INFO', 'stats'))[1]);
    };
    const before = await bytesOfList();
    await own.purgeCalls();
    assert.ok((await bytesOfList()) < before / 10);
  });

  it("a list has an older app's call whose write arrives half a minute late", async (t) => {
    const { own, create } = await setUp(t);
    await storeHistory(own.client, THRESHOLD, () => 'large');
    await setStatus(own, 'large', 'newest');
    await own.purgeCalls();
    const calledAt = Date.now() - MINUTE_MS / 2;
    t.mock.method(Date, 'now', () => calledAt);
    await setStatus(create(olderRdh), 'small', 'late');
    assert.deepEqual(await listedSids(own, 'small'), ['late']);
  });

  for (const [title, shiftClock] of Object.entries({
    'the clock of the purge is ahead': (t) => t.mock.timers.enable({ apis: ['Date'], now: 2 * Date.now() }),
    'the clock of the newest call is ahead': (_, client) => client.zadd(CALL_SET, 2 * Date.now(), 'call:x:1'),
    'an entry has the score inf': (_, client) => client.zadd(CALL_SET, '+inf', 'call:x:1')
  })) {
    it(`a list has an older app's new call if ${title}`, async (t) => {
      const { own, create } = await setUp(t);
      await storeHistory(own.client, THRESHOLD, () => 'large');
      await shiftClock(t, own.client);
      await own.purgeCalls();
      t.mock.timers.reset();
      await setStatus(create(olderRdh), 'small', 'new');
      assert.deepEqual(await listedSids(own, 'small'), ['new']);
    });
  }

  it("a purge restores an account's set that the server has evicted", async (t) => {
    const { own } = await setUp(t);
    const calls = await storeHistory(own.client, THRESHOLD, accountOf);
    await own.purgeCalls();
    await own.client.del(`${CALL_SET}:small`);
    await own.purgeCalls();
    assert.deepEqual(await listedSids(own, 'small'), sidsOf(calls, 'small'));
    assert.ok((await own.client.ttl(`${CALL_SET}:small`)) > 0);
  });

  it('a list is complete if the server has lost writes of a purge whose connection was lost', async (t) => {
    const { own, server } = await setUp(t);
    const calls = await storeHistory(own.client, THRESHOLD, accountOf);
    const { zrangebyscore } = own.client;
    t.mock.method(own.client, 'zrangebyscore').mock.mockImplementationOnce(async (...args) => {
      await server.cli('CLIENT', 'KILL', 'ID', await own.client.client('ID'));
      await server.cli('DEL', `${CALL_SET}:small`);
      return zrangebyscore.apply(own.client, args);
    }, 8);
    await own.purgeCalls();
    assert.deepEqual(await listedSids(own, 'small'), sidsOf(calls, 'small'));
  });

  it("a list no longer depends on the account's set once the platform has become small", async (t) => {
    const { own } = await setUp(t);
    const calls = await storeHistory(own.client, THRESHOLD, accountOf);
    await own.purgeCalls();
    await own.client.del(calls.slice(-900).map(({ key }) => key));
    await own.purgeCalls();
    await own.client.del(`${CALL_SET}:small`);
    assert.deepEqual(await listedSids(own, 'small'), sidsOf(calls, 'small'));
  });

  for (const [denied, allowed, errors] of [
    ['the mark', `~${CALL_SET}*`, 0],
    ["an account's set", `~${CALL_SET} ~${CALL_SET}:large ~${MARK}`, 1]
  ]) {
    it(`lists are complete after a purge if the ACL denies ${denied}`, async (t) => {
      const { own, create, server, logger } = await setUp(t);
      const calls = await storeHistory(own.client, THRESHOLD, accountOf);
      await server.cli(...`ACL SETUSER app on >app +@all ~call:* ~purge-calls-lock ${allowed}`.split(' '));
      const limited = create(ours, { username: 'app', password: 'app' });

      assert.equal(await limited.purgeCalls(), 0);
      for (const app of [limited, own])
        assert.deepEqual(await listedSids(app, 'small'), sidsOf(calls, 'small'));
      assert.equal(logger.lines.error.length, errors);
    });
  }
});

describe("beside an API server with 0.8.21, an account's set does not grow forever", () => {
  it('if this package stores the calls', async (t) => {
    const { own, create } = await setUp(t);
    const older = create(olderRdh);
    for (let at = 0; at < 505; at++) {
      await setStatus(own, 'a', `call-${at}`);
      if (at >= 20) await older.deleteCall('a', `call-${at - 20}`);
    }
    await pollUntil(async () => (await own.client.zcard(`${CALL_SET}:a`)) < 150, { timeout: 10_000 });
    assert.equal((await listedSids(create(rdh), 'a')).length, 20);
  });

  it('if this package only purges', async (t) => {
    const { own, create } = await setUp(t);
    const older = create(olderRdh);
    const calls = await storeHistory(own.client, 100, (at) => `account-${at % 10}`);
    await own.purgeCalls();
    for (const { accountSid, callSid } of calls.slice(0, 70)) await older.deleteCall(accountSid, callSid);
    await own.purgeCalls();
    for (let at = 0; at < 10; at++) assert.equal(await own.client.zcard(`${CALL_SET}:account-${at}`), 3);
  });
});

describe("a feature server prunes an account's set that no purge maintains", { concurrency: true }, () => {
  const SET = `${CALL_SET}:a`;

  async function checkedKeys(server) {
    return Number(/cmdstat_exists:calls=(\d+)/.exec(await server.cli('INFO', 'commandstats'))?.[1] ?? 0);
  }

  it('but not for a few expired calls in its middle', async (t) => {
    const { own, server } = await setUp(t);
    const calls = await storeHistory(own.client, 5000, () => 'a');
    await own.purgeCalls();
    await own.client.del(calls.slice(2500, 2700).map(({ key }) => key));
    await server.cli('CONFIG', 'RESETSTAT');

    for (let at = 0; at < 250; at++) await setStatus(own, 'a', `call-${at}`);
    const checked = await checkedKeys(server);
    assert.ok(checked > 0 && checked < 10, `${checked} EXISTS`);
    assert.equal(await own.client.zcard(SET), 5250);
  });

  /** A number from 0 to 1 that depends only on the call, and has no short period. */
  const chanceOf = (at) => hash('sha1', String(at), 'buffer').readUInt32BE() / 2 ** 32;
  const CALLS = 12_000;

  // Each function returns for how many further calls the record of a call stays.
  for (const [title, lifetimeOf] of Object.entries({
    'all calls are short': () => 20,
    'all calls are equally long': () => 1000,
    'the lifetimes are mixed': (at) => Math.ceil(-2000 * Math.log(chanceOf(at))),
    'short and long calls take turns': (at) => (at % 2 ? 5 : 2000),
    'a few calls are very long': (at) => (chanceOf(at) < 0.03 ? CALLS : 50),
    'very long calls begin together': (at) => (at >= 1000 && at < 1500 ? CALLS : 50)
  })) {
    it(`if ${title}`, async (t) => {
      const { own, server, logger } = await setUp(t);
      const expiring = Map.groupBy(Array(CALLS).keys(), (at) => at + lifetimeOf(at));
      const keyOf = (at) => `call:a:${at}`;
      const live = new Set();
      let [mostLive, largest] = [0, 0];

      for (let at = 0; at < CALLS; at++) {
        const expired = (expiring.get(at) ?? []).map(keyOf);
        for (const key of expired) live.delete(key);
        mostLive = Math.max(mostLive, live.add(keyOf(at)).size);
        const [size] = await Promise.all([
          own.client.zcard(SET),
          setStatus(own, 'a', String(at)),
          expired.length > 0 && own.client.del(expired)
        ]);
        largest = Math.max(largest, size);
      }

      // About twice the live calls is usual, but several checks in a row can meet a live call in the middle.
      assert.ok(largest < 3 * mostLive + 1500, `${largest} entries for ${mostLive} calls`);
      const checked = await checkedKeys(server);
      assert.ok(checked < 3 * CALLS, `${checked} EXISTS for ${CALLS} calls`);
      for (const set of [SET, CALL_SET])
        assert.deepEqual(live.difference(new Set(await own.client.zrange(set, 0, -1))), new Set());
      assert.deepEqual(logger.lines.error, []);
    });
  }
});

it('the check of a set logs nothing if the app quits meanwhile', async (t) => {
  const { own, logger } = await setUp(t);
  await own.client.ping();
  const stored = Array.from({ length: 101 }, (_, at) => setStatus(own, 'a', `call-${at}`));
  await Promise.all([...stored, own.client.quit(), once(own.client, 'end')]);
  await turn();
  assert.doesNotMatch(logger.text(), /not removed/);
});

describe('with thousands of expired calls', () => {
  const COUNT = 3000;

  async function withExpiredCalls(t) {
    const context = await setUp(t);
    const { own, server } = context;
    const calls = await storeHistory(own.client, COUNT, () => 'a');
    await own.purgeCalls();
    await own.client.del(calls.slice(1).map(({ key }) => key));
    const sizes = () => Promise.all([CALL_SET, `${CALL_SET}:a`].map((set) => server.cli('ZCARD', set)));
    return { ...context, sizes };
  }

  for (const query of ['a', { accountSid: 'a', direction: 'outbound' }]) {
    it(`listCalls(${JSON.stringify(query)}) removes their entries from both sets`, async (t) => {
      const { own, sizes } = await withExpiredCalls(t);
      assert.deepEqual(await listedSids(own, query), ['earlier-0']);
      await pollUntil(async () => String(await sizes()) === '1,1', { timeout: 10_000 });
    });
  }

  it('a purge that fails halfway returns what it has removed, and releases its lock', async (t) => {
    const { own, logger, sizes } = await withExpiredCalls(t);
    const failure = new Error('the second page has failed');
    t.mock.method(own.client, 'zrangebyscore').mock.mockImplementationOnce(() => Promise.reject(failure), 1);
    assert.equal(await own.purgeCalls(), 999);
    assert.deepEqual(await sizes(), [COUNT - 999, COUNT - 999]);
    assert.deepEqual(
      logger.lines.error.map(([error]) => error),
      [failure]
    );
    assert.equal(await own.purgeCalls(), COUNT - 1000);
  });
});

describe('listCalls', () => {
  for (const query of ['a', { accountSid: 'a', direction: 'outbound' }]) {
    it(`returns undefined instead of a part of the calls if the connection is lost: ${JSON.stringify(query)}`, async (t) => {
      const { own, logger } = await setUp(t);
      await storeHistory(own.client, 6000, () => 'a');
      // The client closes when the first pages of keys have arrived.
      t.mock.method(own.client, 'pipeline').mock.mockImplementationOnce(() => {
        own.client.disconnect();
        return own.client.pipeline();
      }, 5);
      assert.equal(await own.listCalls(query), undefined);
      assert.equal(logger.lines.error.length, 1);
    });
  }

  it("does not depend on an app's stub of client.get", async (t) => {
    const { own } = await setUp(t);
    await setStatus(own, 'a', 'sid');
    for (const stub of [() => undefined, async () => '{"cached":true}']) {
      own.client.get = stub;
      assert.deepEqual(await listedSids(own, 'a'), ['sid']);
    }
  });

  it('logs a call that the server refuses to read, and returns the others', async (t) => {
    const { own, logger } = await setUp(t);
    const calls = await storeHistory(own.client, 3, () => 'a');
    await own.client.set(calls[1].key, 'text');
    assert.deepEqual(await listedSids(own, 'a'), ['earlier-0', 'earlier-2']);
    assert.match(logger.lines.error[0][0].message, /^WRONGTYPE/);
  });

  it('with a filter reads whole hashes only for matching and expired calls', async (t) => {
    const { own, server } = await setUp(t);
    const calls = await storeHistory(own.client, 10, () => 'a');
    await own.client.del(calls[0].key);
    assert.equal((await listedSids(own, { accountSid: 'a', direction: 'inbound', to: '' })).length, 5);
    assert.match(await server.cli('INFO', 'commandstats'), /cmdstat_hgetall:calls=6,/);
  });
});
