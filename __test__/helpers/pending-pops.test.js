'use strict';

// Calls for a queue that pile up in an outage. An app reads only the results of the newest ones.

const assert = require('node:assert/strict');
const { AsyncLocalStorage } = require('node:async_hooks');
const { describe, it } = require('node:test');
const { setImmediate: nextIteration, setTimeout: sleep } = require('node:timers/promises');
const createHelpers = require('../..');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { HISTORIES } = require('../support/client-histories');
const { redisFor } = require('../support/fixtures');
const { LONG } = require('../support/long-tests');
const { pollUntil } = require('../support/poll-until');
const { unlessScriptsNeedReplicas } = require('../support/server-version');
const { untilLate } = require('../support/until-late');

/** Each function starts a fault, and returns a function that ends it. */
const FAULTS = {
  'a hang': ({ server }) => {
    server.pause();
    return () => server.resume();
  },
  async 'a closed port'({ proxy, client }) {
    await proxy.setMode('refuse');
    await pollUntil(() => client.status !== 'ready');
    return () => proxy.setMode('pass');
  },
  async 'refused writes'({ server }) {
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', 1);
    return () => server.cli('CONFIG', 'SET', 'min-replicas-to-write', 0);
  }
};

async function setUp(t, callers, options, { logger, history } = {}) {
  const server = await redisFor(t);
  const proxy = await startProxy({ target: server });
  const helpers = createHelpers({ host: proxy.host, port: proxy.port, ...options }, logger);
  t.after(() => Promise.all([helpers.client.disconnect(), proxy.stop()]));
  await helpers.client.ping();
  await history?.(helpers, proxy);
  for (const [priority, caller] of [...callers].entries())
    await helpers.addToSortedSet('q', caller, priority);

  const pop = () => helpers.retrieveFromSortedSet('q');
  const left = async () => (await server.cli('ZRANGE', 'q', 0, -1)).map((member) => member.at(-1)).join('');
  return { ...helpers, server, proxy, pop, left };
}

const together = (count, call) => Promise.all(Array.from({ length: count }, call));

describe('in an outage', { concurrency: true }, async () => {
  const noRefusal = await unlessScriptsNeedReplicas();

  for (const [client, history] of Object.entries(HISTORIES)) {
    for (const [title, begin] of Object.entries(FAULTS)) {
      const skip = title === 'refused writes' && noRefusal;

      it(`for ${client}: after ${title}, only the newest call has taken a caller`, { skip }, async (t) => {
        const app = await setUp(t, 'abcd', {}, { history });
        await app.addToSortedSet('other', 'z');
        const askForOne = () => app.retrieveByPatternSortedSet('other', '*z');
        const end = await begin(app);
        const calls = [[app.pop(), askForOne()]];
        await untilLate();
        while (calls.length < 20) calls.push(await nextIteration([app.pop(), askForOne()]));

        await end();
        const results = await Promise.all(calls.map((pair) => Promise.all(pair)));
        assert.deepEqual(results, [...Array(19).fill([undefined, []]), ['a', ['z']]]);
        assert.equal(await app.left(), 'bcd');
      });

      it(`for ${client}: after ${title}, calls that start together get their callers in order`, {
        skip
      }, async (t) => {
        const app = await setUp(t, 'abcde', {}, { history });
        const end = await begin(app);
        const abandoned = together(2, app.pop);
        await untilLate();
        const newest = together(4, app.pop);

        await end();
        assert.deepEqual(await Promise.all([abandoned, newest]), [[undefined, undefined], [...'abcd']]);
        assert.equal(await app.pop(), 'e');
      });
    }
  }

  it('the newest call gets the only caller, and an older one gets a further caller', async (t) => {
    for (const [callers, expected] of [
      ['a', [undefined, undefined, 'a']],
      ['ab', [undefined, 'a', 'b']]
    ]) {
      const { pop, proxy } = await setUp(t, callers);
      await proxy.setMode('swallow');
      const calls = [pop(), pop()];
      await untilLate();
      calls.push(pop());
      await proxy.setMode('pass');
      assert.deepEqual(await Promise.all(calls), expected);
    }
  });

  it('a call gets a caller who was added after the request that it has joined', async (t) => {
    const { pop, proxy, addToSortedSet } = await setUp(t, '');
    await proxy.setMode('swallow');
    const calls = [pop()];
    await untilLate();
    calls.push(addToSortedSet('q', 'a'), pop());
    await proxy.setMode('pass');
    assert.deepEqual(await Promise.all(calls), [undefined, 1, 'a']);
  });

  it('calls for other queues, patterns and databases keep their own results', async (t) => {
    const { pop, proxy, client, ...h } = await setUp(t, 'axy');
    await proxy.setMode('swallow');
    const calls = [pop(), h.retrieveByPatternSortedSet('q', '*x')];
    await untilLate();
    calls.push(h.retrieveFromSortedSet('other'), h.retrieveByPatternSortedSet('q', '*y'));
    await proxy.setMode('pass');
    assert.deepEqual(await Promise.all(calls), ['a', ['x'], undefined, ['y']]);

    await h.addToSortedSet('q', 'b');
    await proxy.setMode('swallow');
    const first = pop();
    await untilLate();
    const later = [client.select(1), pop()];
    await proxy.setMode('pass');
    assert.deepEqual(await Promise.all([first, ...later]), ['b', 'OK', undefined]);
  });

  it('a call outlasts the deadline of the request that it has joined', { skip: noRefusal }, async (t) => {
    const app = await setUp(t, 'ab', { commandDeadline: 6000 });
    const end = await FAULTS['refused writes'](app);
    app.pop();
    await Promise.all([untilLate(), sleep(4000)]);
    const newest = app.pop();
    await pollUntil(() => Object.keys(app.client.stats().errors).length > 0);
    await end();
    assert.deepEqual([await newest, await app.left()], ['a', 'b']);
  });

  it('a call that has joined settles by its own deadline', async (t) => {
    const app = await setUp(t, 'a', { commandDeadline: 6000 });
    await FAULTS['a closed port'](app);
    app.pop();
    await untilLate();
    const newest = app.pop();
    // A second full deadline would end more than four seconds after this command's.
    await assert.rejects(app.client.get('k'), { code: 'ERR_REDIS_DEADLINE' });
    assert.equal(await Promise.race([newest, sleep(3000, 'pending', { ref: false })]), undefined);
  });

  it('an early error of the joined request gives a call no shorter deadline', async (t) => {
    const { pop, proxy } = await setUp(t, 'ab');
    await proxy.setMode('swallow');
    const failed = new Promise((resolve) => {
      proxy.rewriteReply = (reply) => {
        if (!reply.includes(':a\r\n')) return reply;
        resolve();
        return Buffer.from('-ERR Connection timed out\r\n');
      };
    });
    pop();
    await untilLate();
    const newest = pop();
    await proxy.setMode('delay', 1500);
    await failed;
    assert.equal(await newest, 'b');
  });

  it('a refusal before the deadline gives a call no shorter deadline', { skip: noRefusal }, async (t) => {
    const app = await setUp(t, 'a');
    const end = await FAULTS['refused writes'](app);
    app.pop();
    await untilLate();
    // A waiting read of the queue makes the client give up the refused request early.
    const [, newest] = [app.sortedSetLength('q'), app.pop()];
    await pollUntil(() => app.client.stats().errors.NOREPLICAS > 0);
    await sleep(2500);
    await end();
    assert.equal(await newest, 'a');
  });

  it('a refusal before the deadline gives a call no longer deadline', {
    skip: noRefusal || LONG.skip
  }, async (t) => {
    const app = await setUp(t, 'a');
    await FAULTS['refused writes'](app);
    app.pop();
    await untilLate();
    const newest = app.pop();
    await sleep(9000);
    await app.sortedSetLength('q');
    // Six of the call's 15 seconds remain.
    assert.equal(await Promise.race([newest, sleep(12_000, 'pending', { ref: false })]), undefined);
  });

  it('a call waits for a connection although the joined request has expired', {
    skip: noRefusal || LONG.skip
  }, async (t) => {
    const app = await setUp(t, 'ab');
    const endRefusals = await FAULTS['refused writes'](app);
    app.pop();
    await sleep(6000);
    const newest = app.pop();
    await pollUntil(() => app.client.stats().errors.NOREPLICAS > 0, { timeout: 30_000 });

    // The limit for refusals passes while the client has no connection.
    const reopen = await FAULTS['a closed port'](app);
    await Promise.all([endRefusals(), sleep(7000)]);
    await reopen();
    assert.deepEqual([await newest, await app.left()], ['a', 'b']);
  });

  it('the steps of the joined scan do not count towards the deadline of a call', LONG, async (t) => {
    const { proxy, client, retrieveByPatternSortedSet } = await setUp(t, '', { commandDeadline: 5000 });
    await client.zadd('q', Array.from({ length: 6000 }, (_, i) => [i, `1:caller-${i}`]).flat());
    await proxy.setMode('swallow');
    const older = retrieveByPatternSortedSet('q', '*z');
    await untilLate();
    const newest = retrieveByPatternSortedSet('q', '*z');
    await proxy.setMode('delay', 500);
    assert.deepEqual([await older, await newest, client.stats().errors], [[], [], {}]);
  });

  it('a call that has joined ends with the other commands at maxRetriesPerRequest', async (t) => {
    const app = await setUp(t, 'a', { maxRetriesPerRequest: 1, retryStrategy: () => 4000 });
    await FAULTS['a closed port'](app);
    app.pop();
    await untilLate();
    const newest = app.pop();
    await assert.rejects(app.client.get('k'), { code: 'ERR_REDIS_MAX_RETRIES' });
    assert.equal(await Promise.race([newest, sleep(2000, 'pending', { ref: false })]), undefined);
  });

  it('a call that begins when maxRetriesPerRequest is reached sends its request', async (t) => {
    const { pop, proxy, client } = await setUp(t, '', { maxRetriesPerRequest: 0, retryStrategy: () => 2000 });
    await proxy.setMode('swallow');
    const afterFailure = client.get('k').catch(() => Promise.all([client.zadd('q', 1, '1:a'), pop()]));
    pop();
    await untilLate();
    await proxy.setMode('refuse');
    await proxy.setMode('pass');
    assert.deepEqual(await afterFailure, [1, 'a']);
  });

  it('a refused removal gives the joined call of a pattern no second deadline', async (t) => {
    const app = await setUp(t, 'a', { commandDeadline: 8000 });
    await FAULTS['refused writes'](app);
    app.retrieveByPatternSortedSet('q', '*a');
    await pollUntil(async () => /NOREPLICAS/.test(await app.server.cli('INFO', 'errorstats')));
    await untilLate();
    const newest = app.retrieveByPatternSortedSet('q', '*a');
    // A second deadline would end after more than 14 seconds.
    assert.deepEqual(await Promise.race([newest, sleep(12_000, 'pending', { ref: false })]), []);
  });

  describe('a refused removal gets no second deadline', { concurrency: true, skip: noRefusal }, () => {
    const untilRefused = ({ server }, times) =>
      pollUntil(
        async () => /NOREPLICAS:count=(\d+)/.exec(await server.cli('INFO', 'errorstats'))?.[1] >= times
      );

    async function refusingApp(t, hasScripts) {
      const app = await setUp(t, 'a', { commandDeadline: 10_000 });
      if (!hasScripts) await app.server.cli('ACL', 'SETUSER', 'default', '-eval');
      // The helpers learn from this call whether they can use scripts.
      await app.incrKey('counter');
      await FAULTS['refused writes'](app);
      return app;
    }

    /** A second deadline would end after 20 seconds. */
    const take = (app) =>
      Promise.race([app.retrieveByPatternSortedSet('q', '*a'), sleep(18_000, 'pending', { ref: false })]);

    for (const hasScripts of [true, false]) {
      it(`if it has waited behind another write, ${hasScripts ? 'with' : 'without'} scripts`, async (t) => {
        const app = await refusingApp(t, hasScripts);
        app.addKey('k', 'v');
        await untilRefused(app, 1);
        assert.deepEqual([await take(app), await app.left()], [[], 'a']);
      });
    }

    it('if a retry is in flight at the deadline', async (t) => {
      const app = await refusingApp(t, true);
      const taken = take(app);
      await untilRefused(app, 3);
      const endHang = FAULTS['a hang'](app);
      await pollUntil(() => app.client.stats().errors.ERR_REDIS_DEADLINE > 0, { timeout: 30_000 });
      endHang();
      assert.deepEqual([await taken, await app.left()], [[], 'a']);
    });
  });

  it('calls keep joining while scans succeed and removals are refused', async (t) => {
    const app = await setUp(t, 'a', { commandDeadline: 8000 });
    const ask = () => app.retrieveByPatternSortedSet('q', '*a');
    const end = await FAULTS['refused writes'](app);
    ask();
    await Promise.all([untilLate(), sleep(5000)]);
    const older = ask();
    await pollUntil(async () => /zscan:calls=2,/.test(await app.server.cli('INFO', 'commandstats')), {
      timeout: 30_000
    });
    await app.client.ping();

    const newest = ask();
    await end();
    assert.deepEqual([await older, await newest], [[], ['a']]);
  });

  it('a call that has joined takes nothing from a database that was selected later', async (t) => {
    const { pop, proxy, client, addToSortedSet } = await setUp(t, '');
    await proxy.setMode('swallow');
    const calls = [pop()];
    await untilLate();
    calls.push(pop(), client.select(1), addToSortedSet('q', 'a'));
    await proxy.setMode('pass');
    assert.deepEqual(await Promise.all(calls), [undefined, undefined, 'OK', 1]);
  });

  it('the queue limits apply to a burst of calls, and closing settles the others', async (t) => {
    const app = await setUp(t, 'a', { queueMaxCommands: 100 });
    await FAULTS['a closed port'](app);
    app.pop();
    await untilLate();
    let pending = 2000;
    const calls = together(pending, () => app.pop().then(() => pending--));
    await pollUntil(() => pending <= 1100);
    await app.client.quit().catch(() => undefined);
    await calls;
  });

  it('a call that has joined logs its error in its own async context', async (t) => {
    const [context, seen] = [new AsyncLocalStorage(), []];
    const logger = { error: (_, text) => /^retrieveFrom/.test(text) && seen.push(context.getStore()) };
    const { pop, proxy, client } = await setUp(t, '', {}, { logger });
    await client.set('q', 'text');
    await proxy.setMode('swallow');
    const calls = [context.run('first', pop)];
    await untilLate();
    calls.push(context.run('second', pop));
    await proxy.setMode('pass');
    await Promise.all(calls);
    assert.deepEqual(seen, ['first', 'second']);
  });

  it('with waitReplicas, calls join too', async (t) => {
    const app = await setUp(t, 'abc', { waitReplicas: 1, waitTimeout: 50 });
    const end = await FAULTS['a hang'](app);
    const calls = [app.pop()];
    await untilLate();
    calls.push(app.pop());
    await end();
    assert.deepEqual([await Promise.all(calls), await app.left()], [[undefined, 'a'], 'bc']);
  });

  it('a logger that throws rejects only its own call', async (t) => {
    const logger = { error: (_, text) => assert.doesNotMatch(String(text), /^retrieveFromSortedSet/) };
    const { pop, client, addToSortedSet } = await setUp(t, '', {}, { logger });
    await client.set('q', 'text');
    await assert.rejects(pop(), assert.AssertionError);
    await Promise.all([client.del('q'), addToSortedSet('q', 'a')]);
    assert.equal(await pop(), 'a');
  });
});

describe('while no replica confirms a write', { concurrency: true }, () => {
  for (const [helper, ...args] of [['retrieveFromSortedSet'], ['retrieveByPatternSortedSet', '*']]) {
    it(`${helper} is not late while it waits for the replicas`, async (t) => {
      const { server, ...app } = await setUp(t, '', { waitReplicas: 1 });
      const calls = [];
      for (let i = 0; i < 12; i++) {
        await server.cli('ZADD', 'q', i, `1:caller-${i}`);
        calls.push(app[helper]('q', ...args));
        await sleep(400);
      }
      await Promise.all(calls);

      // A call that joins sends no request of its own, unless it is the newest.
      const stats = await server.cli('INFO', 'commandstats');
      assert.match(stats, /cmdstat_(zpopmin|zscan):calls=12,/);
      if (args.length === 0) assert.equal((await Promise.all(calls)).filter(Boolean).length, 12);
    });
  }
});

describe('on a healthy server with a round trip of 300 ms', () => {
  it('a blocked event loop changes no result, and each call sends one command', async (t) => {
    const { pop, proxy, server } = await setUp(t, 'abcdef');
    await proxy.setMode('delay', 150);
    const calls = [pop()];
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500);
    while (calls.length < 6) calls.push(await sleep(calls.length === 1 ? 10 : 250).then(() => [pop()]));

    assert.deepEqual(await Promise.all(calls.flat()), [...'abcdef']);
    assert.match(await server.cli('INFO', 'commandstats'), /cmdstat_eval:calls=6,/);
  });

  it('a scan of many pages is not late', async (t) => {
    const { proxy, client, retrieveByPatternSortedSet } = await setUp(t, '');
    await client.zadd('q', Array.from({ length: 4000 }, (_, i) => [i, `1:caller-${i}`]).flat());
    await proxy.setMode('delay', 150);
    const first = retrieveByPatternSortedSet('q', '*7');
    await untilLate();
    const results = await Promise.all([first, retrieveByPatternSortedSet('q', '*7')]);
    assert.equal(results.flat().length, 400);
    assert.ok(results[0].length > results[1].length);
  });
});
