// test: quick
'use strict';

// Applications often call WATCH in one function and EXEC in another.

const assert = require('node:assert/strict');
const { afterEach, beforeEach, describe, it } = require('node:test');
const { setImmediate: nextTurn, setTimeout: sleep } = require('node:timers/promises');
const { createHelpers } = require('../..');
const { stateOf } = require('../../lib/client/handle');
const { withClient } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

/** These functions watch a key and read it on behalf of their callers. */
const READERS = {
  'a function that awaits something first': async (redis, key) => {
    await redis.ping();
    await redis.watch(key);
    return redis.get(key);
  },
  'a callback': (redis, key) =>
    new Promise((resolve) => {
      setImmediate(() => redis.watch(key, () => redis.get(key, (_, value) => resolve(value))));
    }),
  'a function that does not await WATCH': async (redis, key) => {
    redis.watch(key).catch(() => {});
    return redis.get(key);
  }
};

describe('WATCH and EXEC in different functions', () => {
  let server;
  let other;
  let client;

  withClient((own) => {
    ({ server, client: other } = own);
  });
  beforeEach(async () => {
    await other.flushall();
    client = other.duplicate();
  });
  afterEach(() => client.disconnect());

  /** A transaction may or may not write the watched key. */
  const TRANSACTIONS = {
    'writes the key': () => client.multi().set('n', 'mine').exec(),
    'writes another key': () => client.multi().set('elsewhere', 'mine').exec()
  };
  const OK = [[null, 'OK']];

  const setIn = (redis, key) => redis.multi().set(key, 'mine').exec();
  /** Has the effect of a long wait on the watches of a client. */
  const outlastWatches = (redis) => {
    stateOf(redis).core.watches.timeout = 0;
  };
  const helpersFor = (t) => {
    const helpers = createHelpers({ host: server.host, port: server.port });
    t.after(() => helpers.client.disconnect());
    return helpers;
  };

  /** Starts concurrent work before the WATCH, like other requests in an app. */
  const others = (work) => {
    let isOver = false;
    const done = (async () => {
      const all = [];
      while (!isOver) {
        await sleep(1);
        all.push(await work());
      }
      return all;
    })();
    return () => {
      isOver = true;
      return done;
    };
  };

  for (const [name, read] of Object.entries(READERS)) {
    for (const [what, execute] of Object.entries(TRANSACTIONS))
      it(`WATCH in ${name} protects a transaction of the caller that ${what}`, async () => {
        for (let round = 0; round < 4; round++) {
          await read(client, 'n');
          await other.incr('n');
          assert.equal(await execute(), null);
          await other.del('n');
          await read(client, 'n');
          assert.deepEqual(await execute(), OK);
          await other.del('n');
        }
      });

    it(`WATCH in ${name} survives the transactions of other callers`, async () => {
      const stop = others(() => client.multi().set('plain', 1).exec());
      for (let round = 0; round < 4; round++) {
        await read(client, 'n');
        await other.incr('n');
        await sleep(5);
        assert.equal(await client.multi().set('n', 'mine').exec(), null);
        await other.del('n');
      }
      const results = await stop();
      assert.ok(results.length > 0);
      // As in ioredis, a change also aborts the next transaction of the client, but no later one.
      const conflicts = results.filter((replies) => replies === null).length;
      assert.ok(conflicts <= 4, `${conflicts} conflicts`);
    });

    it(`WATCH in ${name} protects each of several callers with a key of their own`, async () => {
      const add = async (key) => {
        await read(client, key);
        await other.incr(key);
        return client.multi().set(key, 'mine').exec();
      };
      assert.deepEqual(await Promise.all([add('a'), add('b'), add('c')]), [null, null, null]);
    });

    it(`WATCH in ${name} loses no update with concurrent callers`, async () => {
      const users = Array.from({ length: 8 }, async () => {
        for (;;) {
          const n = Number(await read(client, 'counter'));
          const replies = await client
            .multi()
            .set('counter', n + 1)
            .exec();
          if (replies) return;
        }
      });
      await Promise.all(users);
      assert.equal(await client.get('counter'), '8');
    });
  }

  it('callers that start one after another lose no update', async () => {
    const add = async () => {
      await client.watch('n');
      const next = Number(await client.get('n')) + 1;
      return (await client.multi().set('n', next).exec()) ?? add();
    };
    const added = [];
    for (let i = 0; i < 10; i++) {
      added.push(add());
      await nextTurn();
    }
    await Promise.all(added);
    assert.equal(await client.get('n'), '10');
  });

  it('several WATCH commands that are not awaited all protect the transaction', async () => {
    for (const changed of ['a', 'b', 'c'])
      for (const watch of [
        (key, done) => client.watch(key, done),
        (key, done) => client.watch(key).then(done)
      ]) {
        const replies = await new Promise((resolve) => {
          let answers = 0;
          const done = async () => {
            if (++answers < 3) return;
            await other.incr(changed);
            resolve(client.multi().set('n', 'mine').exec());
          };
          for (const key of ['a', 'b', 'c']) watch(key, done);
        });
        assert.equal(replies, null, changed);
      }
  });

  it("transactions of the helpers neither clear an application's WATCH nor conflict with it", async () => {
    const { client: watcher, ...helpers } = createHelpers({ host: server.host, port: server.port });
    const call = { callSid: 'c', callId: 'i', accountSid: 'a', sipStatus: 100, callStatus: 'trying' };
    await watcher.watch('n');
    await other.incr('n');
    assert.equal(await helpers.incrKey('n'), 2);
    assert.equal(await helpers.createSet('set', ['x']), 1);
    assert.equal(await helpers.updateCallStatus(call), true);
    assert.equal(await helpers.deleteCall('a', 'c'), true);
    assert.equal(await watcher.multi().set('n', 'mine').exec(), null);
    watcher.disconnect();
  });

  /** In each case, the watched key `n` changes, and the server has forgotten the WATCH afterwards. */
  const CHANGES = {
    'by a transaction of a helper': ({ createSet }) => createSet('n', ['x']),
    'before a transaction of a helper': ({ createSet }) =>
      other.incr('n').then(() => createSet('calls', ['x']))
  };
  for (const [when, change] of Object.entries(CHANGES))
    for (const key of ['n', 'elsewhere'])
      it(`a change of the watched key ${when} aborts a transaction on ${key}`, async (t) => {
        const { client: watcher, ...helpers } = helpersFor(t);
        await watcher.watch('n');
        assert.equal(await change(helpers), 1);
        assert.equal(await watcher.multi().set(key, 'mine').exec(), null);
      });

  it("a change that a helper's transaction has met is not forgotten after a second WATCH", async (t) => {
    const { client: watcher, createSet } = helpersFor(t);
    await watcher.watch('n');
    await other.incr('n');
    await createSet('calls', ['x']);
    await watcher.watch('m');
    assert.equal(await setIn(watcher, 'elsewhere'), null);
  });

  it("UNWATCH forgets a change that a helper's transaction has met", async (t) => {
    const { client: watcher, createSet } = helpersFor(t);
    await watcher.watch('n');
    await createSet('n', ['x']);
    await watcher.unwatch();
    assert.deepEqual(await setIn(watcher, 'elsewhere'), OK);
  });

  it('a WATCH does not expire before the next transaction of the application', async (t) => {
    const { client: watcher, createSet } = helpersFor(t);
    await watcher.watch('n');
    await setIn(watcher, 'elsewhere');
    await watcher.watch('n');
    outlastWatches(watcher);
    await createSet('calls', ['x']);
    await createSet('calls', ['x']);
    await other.incr('n');
    assert.equal(await setIn(watcher, 'n'), null);
  });

  it('a WATCH survives the late conflict of an expired WATCH of the same key', async () => {
    await client.watch('n');
    await setIn(client, 'elsewhere');
    await other.incr('n');
    const meetsChange = setIn(client, 'elsewhere');
    outlastWatches(client);
    await Promise.all([meetsChange, setIn(client, 'elsewhere'), client.watch('n')]);
    await setIn(client, 'elsewhere');
    await other.incr('n');
    assert.equal(await setIn(client, 'n'), null);
  });

  it("a WATCH survives another caller's WATCH that the server rejects", async (t) => {
    await other.acl('SETUSER', 'limited', 'on', '>secret', '~n', '~elsewhere', '+@all');
    const limited = other.duplicate({ username: 'limited', password: 'secret' });
    t.after(() => limited.disconnect());
    await assert.rejects(limited.watch('forbidden'), { code: 'NOPERM' });
    await limited.watch('n');
    await setIn(limited, 'elsewhere');
    await other.incr('n');
    assert.equal(await setIn(limited, 'n'), null);
  });

  it("a change is not forgotten when another caller's transaction reaches its deadline", async () => {
    await client.watch('n');
    await other.incr('n');
    await other.client('PAUSE', 60_000, 'WRITE');
    await assert.rejects(setIn(client.withOptions({ deadline: 100 }), 'elsewhere'), { executed: 'maybe' });
    await other.client('UNPAUSE');
    assert.equal(await setIn(client, 'n'), null);
  });

  it('a key whose caller is going to conflict anyway does not abort the transaction of a later caller', async () => {
    await Promise.all(['a', 'b', 'c'].map((key) => client.watch(key)));
    const replies = await Promise.all([setIn(client, 'a'), client.set('b', 'theirs'), setIn(client, 'b')]);
    assert.deepEqual(replies, [OK, 'OK', null]);
    await client.watch('later');
    await other.incr('c');
    assert.deepEqual(await setIn(client, 'later'), OK);
  });

  it('a WATCH survives the UNWATCH of a caller with another key', async () => {
    await Promise.all([client.watch('n'), client.watch('theirs')]);
    await client.unwatch();
    await other.incr('n');
    assert.equal(await client.multi().set('n', 'mine').exec(), null);
  });

  it("a change is not forgotten when the server discards another caller's invalid transaction", async () => {
    await client.watch('n');
    await other.incr('n');
    await assert.rejects(client.multi().get('too', 'many').exec(), /EXECABORT/);
    assert.equal(await client.multi().set('n', 'mine').exec(), null);
  });

  it('a change of a binary key is not forgotten after the transaction of another caller', async () => {
    const key = Buffer.from([255, 0]);
    await client.watch(key);
    await other.incr(key);
    await client.multi().set('elsewhere', 'theirs').exec();
    assert.equal(await client.multi().set(key, 'mine').exec(), null);
  });

  it('an abandoned WATCH does not abort transactions indefinitely', async () => {
    const results = [];
    const stop = others(async () => results.push(await client.multi().set('n', 1).exec()));
    await pollUntil(async () => results.length > 0);
    await Promise.all(Object.values(READERS).map((read) => read(client, 'n')));
    await other.incr('n');
    const before = results.length;
    await pollUntil(async () => results.length >= before + 10);
    await stop();
    assert.deepEqual(results.slice(-5), Array(5).fill(OK));
  });

  it('a WATCH protects its transaction whether another transaction runs before or after it', async () => {
    for (const isFirst of [true, false]) {
      let wake = () => {};
      const woken = new Promise((resolve) => {
        wake = resolve;
      }).then(() => client.multi().set('elsewhere', 'theirs').exec());
      await client.watch('n');
      wake();
      if (isFirst) assert.deepEqual(await woken, OK);
      await other.incr('n');
      assert.equal(await client.multi().set('n', 'mine').exec(), null);
      await woken;
    }
  });
});
