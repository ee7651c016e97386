'use strict';

// Applications often call WATCH in one function and EXEC in another.

const assert = require('node:assert/strict');
const { AsyncLocalStorage, createHook } = require('node:async_hooks');
const { afterEach, beforeEach, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { createHelpers } = require('../..');
const { withClient } = require('../support/one-server');
const { pollUntil } = require('../support/poll-until');

/** These functions watch a key and read it on behalf of their callers. */
const READERS = {
  'a function that awaits something first': async (redis, key) => {
    await redis.ping();
    await redis.watch(key);
    return redis.get(key);
  },
  'a timer': (redis, key) =>
    new Promise((resolve) => {
      setTimeout(async () => {
        await redis.watch(key);
        resolve(redis.get(key));
      }, 1);
    }),
  'a wrapper of watch()': async (redis, key) => {
    const watch = async (...keys) => {
      await sleep(1);
      return redis.watch(...keys);
    };
    await watch(key);
    return redis.get(key);
  },
  'a function that awaits nothing but WATCH': async (redis, key) => {
    await redis.watch(key);
    return redis.get(key);
  },
  'a chain of then()': (redis, key) =>
    sleep(1)
      .then(() => redis.watch(key))
      .then(() => redis.get(key)),
  'a callback': (redis, key) =>
    new Promise((resolve) => {
      setImmediate(() => redis.watch(key, () => redis.get(key, (_, value) => resolve(value))));
    }),
  'a function that does not await WATCH': async (redis, key) => {
    redis.watch(key).catch(() => {});
    return redis.get(key);
  },
  'a function that gives WATCH a callback and goes on': async (redis, key) => {
    redis.watch(key, () => {});
    return redis.get(key);
  },
  'a function that handles errors of WATCH': async (redis, key) => {
    await redis.watch(key).catch(() => {});
    return redis.get(key);
  },
  'a function that awaits WATCH and GET together': async (redis, key) => {
    const [, value] = await Promise.all([redis.watch(key), redis.get(key)]);
    return value;
  },
  'a function beside a slower one': async (redis, key) => {
    const [value] = await Promise.all([READERS['a timer'](redis, key), sleep(20)]);
    return value;
  },
  'a function beside a plain value and a slower one': async (redis, key) => {
    const [, value] = await Promise.all([undefined, READERS['a timer'](redis, key), sleep(20)]);
    return value;
  },
  'a function whose result is converted': (redis, key) => READERS['a timer'](redis, key).then(Number),
  'a function whose duration is also recorded': (redis, key) => {
    const reading = READERS['a timer'](redis, key);
    const durations = [];
    reading.then(() => {
      durations.push(1);
    });
    return reading;
  },
  'an async generator': async (redis, key) => {
    async function* values() {
      await redis.watch(key);
      yield await redis.get(key);
    }
    for await (const value of values()) return value;
  },
  'two functions, one for each key': async (redis, key) => {
    await READERS['a function that awaits something first'](redis, `${key}:other`);
    return READERS['a function that awaits something first'](redis, key);
  }
};

/** These functions leave no async link to their callers. */
const HIDDEN_READERS = {
  'a function that is counted with a slower one': (redis, key) =>
    new Promise((resolve) => {
      const results = [];
      const count = (value) => {
        if (results.push(value) === 2) resolve(results[0]);
      };
      READERS['a timer'](redis, key).then(count);
      sleep(20).then(count);
    }),
  'a function whose end is polled': async (redis, key) => {
    const results = [];
    READERS['a timer'](redis, key).then((value) => {
      results.push(value);
    });
    while (results.length === 0) await sleep(1);
    return results[0];
  },
  'a function with a promise of its own class': (redis, key) => {
    class Reading extends Promise {}
    return Reading.resolve(READERS['a timer'](redis, key));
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

  for (const [name, read] of Object.entries({ ...READERS, ...HIDDEN_READERS })) {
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

    if (name in HIDDEN_READERS) continue;

    it(`WATCH in ${name} survives the transactions of other callers`, async () => {
      // A caller that was active during the first WATCH could be taken for its owner.
      await read(client, 'n');
      await client.multi().get('n').exec();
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

    it(`WATCH in ${name} loses no update with concurrent callers`, async () => {
      const storage = new AsyncLocalStorage();
      const users = Array.from({ length: 8 }, (_, i) =>
        storage.run(i, async () => {
          for (;;) {
            const n = Number(await read(client, 'counter'));
            const replies = await client
              .multi()
              .set('counter', n + 1)
              .exec();
            if (replies) return;
          }
        })
      );
      await Promise.all(users);
      assert.equal(await client.get('counter'), '8');
    });
  }

  for (const [name, read] of Object.entries({
    'returns the promise of watch()': async (key) => client.watch(key),
    'does not wait for watch()': async (key) => {
      client.watch(key);
      return client.get(key);
    }
  }))
    it(`a function that ${name} protects each of several concurrent callers`, async () => {
      const add = async (key) => {
        await read(key);
        await other.incr(key);
        return client.multi().set(key, 'mine').exec();
      };
      await client.watch('first');
      await client.unwatch();
      assert.deepEqual(await Promise.all([add('a'), add('b'), add('c')]), [null, null, null]);
    });

  // TypeScript compiles `await` to `then` for older targets.
  const ADDERS = {
    'then()': (key) => {
      const add = () =>
        client
          .watch(key)
          .then(() => client.get(key))
          .then((n) =>
            client
              .multi()
              .set(key, Number(n) + 1)
              .exec()
          )
          .then((replies) => replies ?? add());
      return add();
    },
    callbacks: (key) =>
      new Promise((resolve) => {
        const add = () =>
          client.watch(key, () =>
            client.get(key, (_, n) =>
              client
                .multi()
                .set(key, Number(n) + 1)
                .exec((_, replies) => (replies ? resolve(replies) : add()))
            )
          );
        add();
      })
  };
  for (const [name, add] of Object.entries(ADDERS))
    it(`callers that use ${name} lose no update, whether they start together or in sequence`, async () => {
      await Promise.all(Array.from({ length: 10 }, () => add('together')));
      assert.equal(await client.get('together'), '10');
      // All events of an interval may have the same async context.
      const added = [];
      await new Promise((resolve) => {
        const interval = setInterval(() => {
          if (added.push(add('events')) < 10) return;
          clearInterval(interval);
          resolve();
        }, 0);
      });
      await Promise.all(added);
      assert.equal(await client.get('events'), '10');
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

  it('an abandoned WATCH does not abort transactions indefinitely', async () => {
    const results = [];
    const stop = others(async () => results.push(await client.multi().set('n', 1).exec()));
    await pollUntil(async () => results.length > 0);
    const lookAtIt = async () => void (await READERS['a timer'](client, 'n'));
    await Promise.all([lookAtIt(), lookAtIt(), lookAtIt()]);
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

  it('a WATCH protects its transaction if async hooks were enabled in between', async (t) => {
    await READERS['a timer'](client, 'n');
    const tracing = createHook({ init() {}, before() {}, promiseResolve() {} }).enable();
    t.after(() => tracing.disable());
    for (let round = 0; round < 3; round++) {
      await READERS['a timer'](client, 'n');
      await other.incr('n');
      assert.equal(await client.multi().set('elsewhere', 1).exec(), null);
    }
  });
});
