'use strict';

// Programs on a healthy server.

const assert = require('node:assert/strict');
const { outcome, range, soon, times, until } = require('../checks');
const { SUBSCRIBES } = require('./exceptions');

/** @type {Record<string, import('.').Program>} */
module.exports = {
  commands: {
    rule: 'commands and pipelines run in call order, and each gets its own reply',
    async run({ client, server, key, expect }) {
      const bytes = Buffer.from([0, 255, 13, 10]);
      const replies = await Promise.all([
        client.set('n', 1),
        client.incr('n'),
        client.pipeline().incr('n').get('n').exec(),
        outcome(client.lpush('n', 1)),
        client.hset('hash', { field: bytes, other: 'text' }),
        client.hgetBuffer('hash', 'field'),
        client.hdel('hash', 'field'),
        client.hgetall('hash'),
        new Promise((resolve) => client.get('n', (/** @type {any[]} */ ...args) => resolve(args[1])))
      ]);
      const piped = [3, '3'].map((reply) => [null, reply]);
      expect(replies, ['OK', 2, piped, 'WRONGTYPE', 2, bytes, 1, { other: 'text' }, '3']);
      expect(await server('GET', key('n')), '3');
    }
  },

  transactions: {
    rule: 'a transaction runs once or not at all',
    async run({ client, server, key, expect }) {
      const [first, aborted, second] = await Promise.all([
        client.multi().incr('n').lpush('n', 1).exec(),
        outcome(client.multi().incr('n').call('get', 'too', 'many').exec()),
        client.multi().incr('n').exec()
      ]);
      expect(
        [first[0], first[1][0].name, aborted, second],
        [[null, 1], 'ReplyError', 'EXECABORT', [[null, 2]]]
      );
      client.multi({ pipeline: false });
      client.incr('n');
      expect(await client.exec(), [[null, 3]]);
      expect(await server('GET', key('n')), '3');
    }
  },

  watch: {
    rule: 'a watched transaction runs only if the key is unchanged',
    async run({ client, server, key, expect }) {
      await client.watch('n');
      await server('SET', key('n'), 10);
      expect(await client.multi().incr('n').exec(), null);
      await client.watch('n');
      expect(await client.multi().incr('n').exec(), [[null, 11]]);
      await client.watch('n');
      await server('INCR', key('n'));
      await client.unwatch();
      expect(await client.multi().incr('n').exec(), [[null, 13]]);
    }
  },

  scripts: {
    rule: 'a script runs once, also after the server has forgotten it',
    async run({ client, server, key, expect }) {
      const lua = "return redis.call('incrby', KEYS[1], ARGV[1])";
      client.defineCommand('add', { numberOfKeys: 1, lua });
      expect(await Promise.all([client.add('n', 1), client.get('n'), client.add('n', 2)]), [1, '1', 3]);
      await server('SCRIPT', 'FLUSH');
      expect(await client.add('n', 4), 7);
      expect(await client.multi().add('n', 8).exec(), [[null, 15]]);
      expect(await client.eval(lua, 1, 'n', 16), 31);
      expect(await server('GET', key('n')), '31');
    }
  },

  scans: {
    rule: 'a scan returns all keys that were written before it',
    async run({ client, key, expect }) {
      const names = range(40, (n) => `k${n}`);
      const written = Promise.all([client.sadd('set', names), ...names.map((name) => client.set(name, 1))]);
      const streams = [
        client.scanStream({ match: key('k*'), count: 10 }),
        client.sscanStream('set', { count: 10 })
      ];
      const [keys, members] = await Promise.all(streams.map((stream) => stream.toArray()));
      expect([new Set(keys.flat()), new Set(members.flat())], [new Set(names.map(key)), new Set(names)]);
      await written;
    }
  },

  blocking: {
    rule: 'a blocking command follows earlier commands, and later ones do not wait for it',
    isOwn: true,
    async run({ client, key, expect }) {
      const early = [client.rpush('jobs', 'a'), client.blpop('jobs', 0)];
      expect(await Promise.all(early), [1, [key('jobs'), 'a']]);
      const pops = [client.blpop('jobs', 0), client.blpop('other', 0)];
      expect(await times(5, () => client.incr('n')), [1, 2, 3, 4, 5]);
      await Promise.all([client.rpush('jobs', 'b'), client.rpush('other', 'c')]);
      expect(await soon(Promise.all(pops.map(async (pop) => (await pop)[1]))), ['b', 'c']);
      expect(await client.blpop('jobs', 0.01), null);
    }
  },

  subscriptions: {
    rule: 'a subscriber gets each message once, and can send commands again afterwards',
    except: SUBSCRIBES,
    async run({ client, server, expect }) {
      /** @type {string[]} */
      const received = [];
      for (const event of ['message', 'pmessage'])
        client.on(event, (/** @type {string[]} */ ...args) => received.push(args.join(' ')));
      await Promise.all([
        client.set('k', 'v'),
        client.subscribe('news:1', 'news:2'),
        client.psubscribe('news*')
      ]);
      await server('PUBLISH', 'news:1', 'a');
      await client.unsubscribe('news:1');
      await server('PUBLISH', 'news:1', 'b');
      await until('the messages arrive', () => received.length >= 3);
      await Promise.all([client.unsubscribe('news:2'), client.punsubscribe('news*')]);
      expect(await client.get('k'), 'v');
      expect(received, ['news:1 a', 'news* news:1 a', 'news* news:1 b']);
    }
  },

  helpers: {
    rule: 'the helpers return what they have stored',
    isOwn: true,
    async run({ bindHelpers, expect }) {
      const helpers = bindHelpers();
      const call = { accountSid: 'a', callSid: 'c', callId: 'id', sipStatus: 100, callStatus: 'trying' };
      expect(await helpers.updateCallStatus(call, 'http://app.test'), true);
      expect((await helpers.retrieveCall('a', 'c')).callId, 'id');
      expect((await helpers.listCalls('a')).length, 1);
      expect(await helpers.deleteCall('a', 'c'), true);
      expect(await times(2, (n) => helpers.createHash('lock', { owner: n }, 60)), [true, false]);
      expect(await helpers.retrieveHash('lock'), { owner: '0' });
      expect(await Promise.all([helpers.incrKey('n', 60), helpers.decrKeyIfExists('n')]), [1, 0]);
      expect(await Promise.all([helpers.pushBack('list', 'x'), helpers.popFront('list')]), [1, 'x']);
      expect(await helpers.createSet('set', ['x', 'y']), 2);
      await Promise.all(['x', 'y', 'z'].map((item, n) => helpers.addToSortedSet('queue', item, n + 1)));
      expect(await helpers.sortedSetPositionByPattern('queue', '*z'), [2]);
      expect(await helpers.retrieveByPatternSortedSet('queue', '*y'), ['y']);
      expect(await helpers.retrieveFromSortedSet('queue'), 'x');
    }
  },

  wait: {
    rule: 'wait() returns the number of replicas that have the writes',
    async run({ client, expect }) {
      expect(await Promise.all([client.set('k', 1), client.wait(1, 0)]), ['OK', 1]);
      const replicas = await soon(client.wait(2, 20));
      assert.match(String(replicas), /^[01]$/);
    }
  },

  'copy-of-options': {
    rule: 'a copy of the options gives ioredis no retry limit, and this client the same deadline',
    isOwn: true,
    async run({ client, connect, expect }) {
      const copy = { ...client.options };
      expect([null, false].includes(copy.maxRetriesPerRequest), true);
      const other = connect({ ...copy, lazyConnect: true });
      other.disconnect();
      expect(other.options.maxRetriesPerRequest, client.options.maxRetriesPerRequest);
    }
  }
};
