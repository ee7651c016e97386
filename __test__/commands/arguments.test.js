// test: runtime
'use strict';

const { describe } = require('node:test');
const { compareAll } = require('../support/side-by-side');

const LONE_SURROGATE = 'a\ud800b';

const callback = (start) =>
  new Promise((resolve) => {
    start((error, value) => resolve([error, value]));
  });

describe('arguments are converted as in ioredis', () => {
  compareAll({
    'numbers, booleans, null and undefined': (c) =>
      c.rpush('k', 1, 1.5, -0, true, false, null, undefined, 10n),
    'an empty key and an empty value': async (c) => [await c.set('', ''), await c.get('')],
    'a large value with one character that is not ASCII, at any boundary': async (c) => {
      const digests = [];
      for (const character of ['é', '☎', '😀', '\ud800'])
        for (const at of [0, 2 ** 14 - 1, 2 ** 14, 2 ** 16 - 1, 100_000]) {
          const value = 'a'.repeat(at) + character + 'a'.repeat(100_000 - at);
          digests.push(await c.eval('return redis.sha1hex(ARGV[1])', 0, value));
        }
      return digests;
    },
    'an undefined key becomes the empty key': async (c) => [await c.set(undefined, 'v'), await c.get('')],
    'objects, dates and symbols': (c) =>
      c.rpush('k', {}, new Date(0), Symbol('s'), { toString: () => 'own' }),
    'an array among arguments': (c) => c.sadd('k', ['a', 'b'], 'c'),
    'an array of arrays is flattened once': (c) => c.rpush('k', ['a', ['b', 'c'], [['d', 'e']]]),
    'an empty array': (c) => c.del([]),
    'a list of keys': async (c) => [await c.mset('a', 1, 'b', 2), await c.del(['a', 'b', 'c'])],
    'all arguments in one array': async (c) => [
      await c.zadd(['z', 1, 'one', 2, 'two']),
      await c.zscan(['z', 0, 'COUNT', 500])
    ],
    'options in a separate array': async (c) => [
      await c.zadd('z', 1, 'one'),
      await c.zscan('z', [0, 'MATCH', 'o*', 'COUNT', 100])
    ],
    'a cursor as number and as string': async (c) => [await c.scan(0, 'MATCH', 'x*'), await c.scan('0')],
    'options in lower case': async (c) => [
      await c.set('k', 'v', 'nx'),
      await c.set('k', 'w', 'nx', 'ex', 60)
    ],
    'an expiry as number and as string': async (c) => [
      await c.set('k', 'v', 'EX', 600),
      await c.setex('l', '600', 'v'),
      await c.expire('k', '60')
    ],
    'hset with an object': (c) => c.hset('k', { a: 1, b: null, c: undefined, d: { x: 1 }, e: [1, [2, 3]] }),
    'hset with a Map': (c) => c.hset('k', new Map([['a', [1, 2]]])),
    'hset with an instance: its own properties only': (c) => {
      class Call {
        sid = 's';
        get hidden() {
          return 1;
        }
      }
      return c.hset('k', new Call());
    },
    'hset with key and object in one array': (c) => c.hset(['k', { a: 1 }]),
    'hset with fields and values': (c) => c.hset('k', 'a', 1, 'b', 2),
    'hset with an array of fields and values': (c) => c.hset('k', ['a', 1, 'b', 2]),
    'hset with an empty object': (c) => c.hset('k', {}),
    'hmset with an object': (c) => c.hmset('k', { a: 1, b: 'x' }),
    'mset with an object, a Map and a list': async (c) => [
      await c.mset({ a: 1, b: [2, 3] }),
      await c.mset(new Map([['c', 3]])),
      await c.mset(['d', 4]),
      await c.msetnx({ e: 5 }),
      await c.msetnx({ e: 6, f: 6 })
    ],
    'no arguments at all': (c) => c.get(),
    'Buffers as keys and values': (c) => c.set(Buffer.from([255, 0, 10, 13]), Buffer.from([1, 255, 0])),
    'Buffers in arrays and objects': async (c) => [
      await c.rpush('k', [Buffer.from([128, 1]), 'x']),
      await c.hset('h', { field: Buffer.from([0, 255]) })
    ],
    'ASCII, Unicode and control characters': (c) =>
      c.rpush('k', 'ascii', 'é', '\u{1F600}', '\r\n$3\r\n', '\0', 'x'.repeat(1000)),
    'a lone surrogate becomes U+FFFD': async (c) => [
      await c.set('k', LONE_SURROGATE),
      await c.get('k'),
      await c.set('l', LONE_SURROGATE.padEnd(200, 'x'))
    ],
    'any command by name': async (c) => [await c.call('SET', 'k', 1), await c.call('mget', ['k', 'l'])],
    'sub-commands': async (c) => [
      await c.config('GET', 'maxmemory'),
      await c.set('k', 'v'),
      await c.object('ENCODING', 'k')
    ]
  });
});

describe('callbacks', () => {
  compareAll({
    'are recognized after an array': (c) => callback((done) => c.mget(['a', 'b'], done)),
    'are recognized after an object': (c) => callback((done) => c.hmset('k', { a: 1 }, done)),
    'work with the commands that realtimedb-helpers calls with callbacks': async (c) => [
      await callback((done) => c.watch('k', done)),
      await callback((done) => c.hdel('k', 'f', done)),
      await callback((done) => c.hlen('k', done)),
      await callback((done) => c.del('k', done)),
      await callback((done) => c.expire('k', 1, done)),
      await callback((done) => c.unwatch(done))
    ],
    'work with call and with Buffers': async (c) => [
      await callback((done) => c.call('SET', 'k', 'v', done)),
      await callback((done) => c.getBuffer('k', done))
    ],
    'run before code that awaits the promise': async (c, context) => {
      await context.outcome('value', c.set('k', 'v', context.callback('callback')));
      await context.outcome('error', c.set('k', 'v', 'WHAT', context.callback('callback')));
    }
  });
});

describe('keyPrefix', () => {
  compareAll(
    {
      'is put before keys': async (c) => [await c.set('k', 'v'), await c.get('k'), await c.exists('k', 'l')],
      'is put before each key of several': async (c) => [
        await c.mset({ a: 1, b: 2 }),
        await c.mget('a', 'b'),
        await c.del(['a', 'b'])
      ],
      'is put before the keys of a script': (c) => c.eval('return {KEYS, ARGV}', 2, 'a', 'b', 'c'),
      'is put before Buffers': (c) => c.set(Buffer.from('k'), 'v'),
      'is put before the keys of stored unions': async (c) => [
        await c.zadd('a', 1, 'x'),
        await c.zunionstore('sum', 2, 'a', 'b'),
        await c.sunionstore('s', 't', 'u')
      ],
      'is put before keys that follow a keyword': async (c, context) => {
        await c.xadd('x', '1-1', 'f', 'v');
        await c.xadd('y', '1-1', 'f', 'v');
        context.note('xread', await c.xread('COUNT', 1, 'streams', 'x', 'y', 0, 0));
        await c.mset({ w1: 2, w2: 1, n1: 'one', n2: 'two' });
        await c.rpush('l', 1, 2);
        context.note('sort', await c.sort('l', 'BY', 'w*', 'GET', 'n*', 'GET', '#', 'ASC'));
        context.note('store', await c.sort('l', 'by', 'nosort', 'store', 'm'));
        await c.geoadd('g', 13, 38, 'Palermo');
        context.note('georadius', await c.georadius('g', 13, 38, 1, 'km', 'STORE', 'near'));
        context.note('lmpop', await c.lmpop(2, 'no', 'm', 'LEFT'));
      },
      'is put before the keys of MIGRATE': async (c, context) => {
        await c.set('k', 'v');
        const target = [context.server.host, context.server.port];
        await context.outcome('one', c.migrate(...target, 'no', 1, 1000));
        await context.outcome('many', c.migrate(...target, '', 1, 1000, 'COPY', 'KEYS', 'k', 'no'));
      },
      'is put before the keys of MSETEX': async (c, context) => {
        // A server that does not support MSETEX quotes the arguments in its error.
        await context.outcome('msetex', c.msetex(2, 'a', 1, 'b', 2, 'EX', 10));
      },
      'is put before keys in transactions': (c) => c.multi().set('k', 'v').hset('h', { f: 1 }).exec(),
      'is not put before patterns': async (c) => [
        await c.set('k', 'v'),
        await c.keys('k*'),
        await c.keys('p:*')
      ]
    },
    { keyPrefix: 'p:' }
  );
});
