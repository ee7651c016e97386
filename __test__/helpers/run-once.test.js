'use strict';

// The counters count each call exactly once, in whichever order the calls and their retries reach the server.
// `__test__/order/counters.test.js` checks the same under random faults.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const createHelpers = require('../..');
const clock = require('../../lib/clock');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { HISTORIES } = require('../support/client-histories');
const { isRecordKey } = require('../support/record-key');
const { redisFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');
const { RecordingLogger } = require('../support/recording-logger');

const LOST_REPLY = { arrives: true };

const times = (count, call) => Promise.all(Array.from({ length: count }, call));
const upTo = (count) => Array.from({ length: count }, (_, i) => i + 1);

/** Returns a function that lets a minute pass for the client, after which it renews its records. */
function mockMinutes(t) {
  const now = clock.performance.now.bind(clock.performance);
  let offset = 0;
  t.mock.method(clock.performance, 'now', () => now() + offset);
  return () => {
    offset += 60_000;
  };
}

async function setUp(t, options, serverOptions) {
  const server = await redisFor(t, serverOptions);
  const proxy = await startProxy({ target: server });
  const logger = new RecordingLogger();
  const helpers = createHelpers({ host: proxy.host, port: proxy.port, ...options }, logger);
  t.after(() => Promise.all([helpers.client.disconnect(), proxy.stop()]));
  await once(helpers.client, 'ready');

  const recordKeys = async () => (await server.cli('KEYS', '*')).filter(isRecordKey);
  const notices = () => logger.lines.info.filter(([line]) => /refuses a script/.test(line));
  return { ...helpers, server, proxy, logger, recordKeys, notices };
}

for (const [client, history] of Object.entries(HISTORIES)) {
  describe(`after lost replies, on ${client}`, { concurrency: true }, () => {
    async function start(t) {
      const app = await setUp(t);
      await history(app, app.proxy);
      return app;
    }

    it('each call gets the result of its first attempt', async (t) => {
      const { incrKey, decrKey, decrKeyIfExists, proxy, server } = await start(t);
      const { accepted } = proxy;
      proxy.plannedReset = LOST_REPLY;
      const calls = [
        decrKeyIfExists('n'),
        incrKey('n'),
        incrKey('n', 60),
        decrKeyIfExists('n'),
        decrKey('m')
      ];
      assert.deepEqual(await Promise.all(calls), [0, 1, 2, 1, -1]);
      assert.deepEqual(await server.cli('MGET', 'n', 'm'), ['1', '-1']);
      assert.equal(proxy.accepted, accepted + 1);
    });

    it('a retry of an earlier write to the same key undoes no later one', async (t) => {
      const { proxy, server, ...h } = await start(t);
      proxy.plannedReset = LOST_REPLY;
      await Promise.all([
        ...[h.addKey('set', 5), h.incrKey('set')],
        ...[h.deleteKey('deleted'), h.incrKey('deleted')],
        ...[h.deleteKey('hash'), h.createHash('hash', { a: 1 })],
        ...[h.addToSortedSet('queue', 'caller'), h.retrieveFromSortedSet('queue')]
      ]);
      assert.deepEqual(await server.cli('MGET', 'set', 'deleted'), ['6', '1']);
      assert.deepEqual([await server.cli('EXISTS', 'hash'), await server.cli('EXISTS', 'queue')], [1, 0]);

      proxy.plannedReset = LOST_REPLY;
      assert.equal(await h.incrKey('set'), 7);
    });

    it('a call counts once if an earlier write to its key has got its reply', async (t) => {
      const { addKey, incrKey, proxy, server } = await start(t);
      for (const answered of [1, 0]) {
        proxy.cutAfterRequests(answered);
        const calls = [addKey(Buffer.from('n'), 5), incrKey('n'), incrKey('n', 60)];
        assert.deepEqual([await Promise.all(calls), await server.cli('GET', 'n')], [['OK', 6, 7], '7']);
      }
    });

    it('a count is not taken for an overwrite because a later call has undone it', async (t) => {
      const { addKey, incrKey, decrKey, proxy, server } = await start(t);
      const [connection] = proxy.open;
      // Only the reply to SET passes.
      proxy.rewriteReply = (reply) => (reply.includes('OK') ? reply : Buffer.alloc(0));
      const [written, up] = [addKey('n', 5), incrKey('n')];
      await written;
      const down = decrKey('n');
      await pollUntil(async () => /cmdstat_decr:/.test(await server.cli('INFO', 'commandstats')));

      proxy.rewriteReply = (reply) => reply;
      connection.destroy();
      assert.deepEqual([await up, await down, await server.cli('GET', 'n')], [6, 5, '5']);
    });

    it('a call that fails at first erases no record of later ones when its retry succeeds', async (t) => {
      const { incrKey, proxy, server } = await start(t);
      await server.cli('SET', 'other', 'not a number');
      proxy.plannedReset = { arrives: true, meanwhile: () => server.cli('DEL', 'other') };
      assert.deepEqual(await Promise.all([incrKey('other'), incrKey('n')]), [1, 1]);
    });

    it('a call counts again if FLUSHALL has erased its first attempt', async (t) => {
      const { incrKey, proxy, server } = await start(t);
      await incrKey('n');
      proxy.plannedReset = { arrives: true, meanwhile: () => server.cli('FLUSHALL') };
      assert.deepEqual(await times(2, () => incrKey('n')), [1, 2]);
      assert.equal(await server.cli('GET', 'n'), '2');
    });
  });
}

it("after lost replies, retry: 'never' prevents the retry of every helper", async (t) => {
  const { incrKey, pushBack, proxy, server, logger } = await setUp(t, { retry: 'never' });
  proxy.plannedReset = { arrives: false };
  assert.deepEqual(await Promise.all([incrKey('n'), pushBack('list', 'a')]), [undefined, undefined]);
  assert.equal(logger.lines.error.filter(([{ code }]) => code === 'ERR_REDIS_MAYBE_EXECUTED').length, 2);
  assert.equal(await server.cli('DBSIZE'), 0);
});

it('copies that a proxy delivers after many later calls do not count', async (t) => {
  const { incrKey, proxy, server } = await setUp(t);
  const [old] = proxy.open;
  const late = [];
  old.toServer.push = (chunk) => chunk && late.push(chunk);
  const first = times(300, () => incrKey('n'));
  await pollUntil(() => old.unanswered.length >= 300);
  old.client.resetAndDestroy();
  assert.deepEqual(await first, upTo(300));
  mockMinutes(t)();
  for (const count of upTo(3)) assert.equal(await incrKey('n'), 300 + count);

  old.upstream.write(Buffer.concat(late));
  await pollUntil(() => old.unanswered.length === 0);
  old.upstream.destroy();
  assert.equal(await server.cli('GET', 'n'), '303');
});

describe("after the app's machine has been reverted to a snapshot", () => {
  /** Gives every slot a higher number than the app has reached, as its calls after the snapshot would have. */
  async function revert({ server, recordKeys }) {
    const later = "for slot = 1, 9 do redis.call('HSET', KEYS[1], slot, cmsgpack.pack(1000, 7)) end";
    for (const key of await recordKeys()) await server.cli('EVAL', later, 1, key);
  }

  for (const options of [{}, { stringNumbers: true }, { waitReplicas: 1, waitTimeout: 20 }]) {
    it(`each call takes effect once, with the options ${JSON.stringify(options)}`, async (t) => {
      const app = await setUp(t, options);
      await app.server.cli('ZADD', 'q', 1, '1:a');
      await app.incrKey('n');
      await revert(app);
      assert.deepEqual((await times(3, () => app.incrKey('n'))).map(Number), [2, 3, 4]);
      assert.equal((await app.recordKeys()).length, 2);

      await revert(app);
      assert.equal(await app.retrieveFromSortedSet('q'), 'a');
      // After a reconnection, `waitReplicas` would wait ten seconds for a replica.
      if (!options.waitReplicas) app.proxy.plannedReset = LOST_REPLY;
      assert.equal(Number(await app.incrKey('n')), 5);
      for (const key of await app.recordKeys()) assert.ok((await app.server.cli('TTL', key)) > 3000);
    });
  }
});

it('a call that reconnectOnError sends again after later ones is not skipped', async (t) => {
  const { incrKey, server } = await setUp(t, { reconnectOnError: () => 2 });
  await server.cli('SET', 'early', 'not a number');
  const early = incrKey('early');
  for (const count of upTo(3)) assert.equal(await incrKey('late'), count);
  await server.cli('SET', 'early', 10);
  assert.equal(await early, 11);
});

it('no call is skipped while a blocking command moves the calls to another connection and back', async (t) => {
  const { client, incrKey, server } = await setUp(t);
  const calls = [];
  for (let round = 0; round < 5; round++) {
    calls.push(incrKey('n'));
    const blocked = client.blpop('jobs', 0);
    calls.push(incrKey('n'), incrKey('n'));
    await Promise.all([blocked, client.rpush('jobs', 'job')]);
  }
  assert.deepEqual(await Promise.all(calls), upTo(15));
  assert.equal(await server.cli('GET', 'n'), '15');
});

it('the records are one key, whose expiry is renewed, and which shrinks after a burst', async (t) => {
  const { incrKey, proxy, server, recordKeys } = await setUp(t, { keyPrefix: 'app:' });
  const passMinute = mockMinutes(t);
  await times(400, () => incrKey('n'));
  const [key] = await recordKeys();
  assert.ok(key.startsWith('app:') && (await server.cli('TTL', key)) > 3000);

  // The record of a pending call survives a renewal.
  await server.cli('EXPIRE', key, 100);
  proxy.plannedReset = LOST_REPLY;
  const pending = incrKey('n');
  passMinute();
  assert.deepEqual(await Promise.all([pending, incrKey('n')]), [401, 402]);
  assert.ok((await server.cli('TTL', key)) > 3000);

  // So does the record of a call behind the one that shrinks the key.
  passMinute();
  proxy.plannedReset = LOST_REPLY;
  assert.deepEqual(await times(2, () => incrKey('n')), [403, 404]);
  assert.deepEqual([await recordKeys(), await server.cli('HLEN', key)], [[key], 2]);
  assert.ok((await server.cli('TTL', key)) > 3000);
});

it('a counter above 2^53 has the same result as with INCR', async (t) => {
  for (const stringNumbers of [false, true]) {
    const { client, incrKey, proxy } = await setUp(t, { stringNumbers });
    for (const start of [
      '999999999999998',
      '9007199254740990',
      '9007199254740991',
      '9007199254740992',
      '9223372036854775806'
    ]) {
      await client.mset('plain', start, 'n', start);
      const expected = await client.incr('plain');
      proxy.plannedReset = LOST_REPLY;
      assert.equal(await incrKey('n'), expected);
    }
  }
});

it('with waitReplicas, a call that no replica confirms logs that, and returns the counter', async (t) => {
  const { incrKey, decrKey, decrKeyIfExists, logger } = await setUp(t, { waitReplicas: 1, waitTimeout: 20 });
  const calls = [incrKey('n'), incrKey('n', 60), incrKey('n', 'invalid'), decrKey('n'), decrKeyIfExists('n')];
  assert.deepEqual(await Promise.all(calls), [1, 2, 3, 2, 1]);
  const codes = logger.lines.error.map(([{ code }]) => code);
  assert.deepEqual(codes, Array(5).fill('ERR_REDIS_NOT_REPLICATED'));
});

describe('a server that refuses the script or its key gets plain commands, in call order', () => {
  const withRules = (rules) => ({
    // Newer servers name the user in their errors, and this name also occurs in the errors of proxies.
    options: { username: 'sbc-upstream', password: 'secret' },
    server: { users: [`sbc-upstream on >secret ${rules}`] }
  });
  const SERVERS = {
    'the ACL denies scripts': withRules('~* +@all -@scripting'),
    'the ACL denies the key': withRules('~n +@all'),
    'the ACL denies HMGET': withRules('~* +@all -hmget'),
    'the ACL denies HSET': withRules('~* +@all -hset'),
    'the ACL denies EXPIRE': withRules('~* +@all -expire'),
    'EVAL is renamed': { server: { args: ['rename-command EVAL ""'] } },
    'all keys must have one slot': {
      server: { args: ['cluster-enabled yes'] },
      async prepare(server) {
        await server.cli('CLUSTER', 'ADDSLOTS', ...Array(16_384).keys());
        await pollUntil(async () => /cluster_state:ok/.test(await server.cli('CLUSTER', 'INFO')));
      }
    }
  };

  for (const [title, { options, server: serverOptions, prepare }] of Object.entries(SERVERS)) {
    it(title, async (t) => {
      const { incrKey, decrKey, proxy, server, logger, notices, recordKeys } = await setUp(
        t,
        options,
        serverOptions
      );
      await prepare?.(server);

      // The calls continue while the first refusals arrive.
      await proxy.setMode('delay', 10);
      const calls = [];
      const timer = setInterval(() => calls.push(incrKey('n'), incrKey('n'), decrKey('n')), 1);
      t.after(() => clearInterval(timer));
      await pollUntil(() => notices().length > 0 && calls.length > 300);
      clearInterval(timer);
      const expected = upTo(calls.length / 3).flatMap((count) => [count, count + 1, count]);
      assert.deepEqual(await Promise.all(calls), expected);

      await server.cli('CONFIG', 'RESETSTAT');
      await incrKey('n');
      assert.doesNotMatch(await server.cli('INFO', 'everything'), /cmdstat_eval|errorstat_/);
      assert.deepEqual([notices().length, logger.lines.error, await recordKeys()], [1, [], []]);
    });
  }
});

describe('the script stays in use after an error that a plain command gets too', () => {
  const CAUSES = {
    'a value that is not a number': ['SET other text', 'DEL other'],
    'a key of another type': ['RPUSH other item', 'DEL other'],
    'full memory': ['CONFIG SET maxmemory 1', 'CONFIG SET maxmemory 0'],
    'a key that the ACL denies': ['ACL SETUSER default resetkeys ~n ~redis-native:*', 'PING']
  };
  for (const [title, [begin, end]] of Object.entries(CAUSES)) {
    it(title, async (t) => {
      const { client, incrKey, proxy, server, logger, notices } = await setUp(t);
      await server.cli(...begin.split(' '));
      assert.equal(await incrKey('other'), undefined);
      const plainError = await client.incr('other').catch((error) => error);
      assert.equal(logger.lines.error.length, 1);
      assert.ok(logger.lines.error[0][0].message.includes(plainError.message));

      await server.cli(...end.split(' '));
      proxy.plannedReset = LOST_REPLY;
      assert.deepEqual([await incrKey('n'), notices()], [1, []]);
    });
  }
});
