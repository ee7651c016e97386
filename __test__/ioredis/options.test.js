'use strict';

const { describe } = require('node:test');
const { nextEvent } = require('../support/next-event');
const { compareAll } = require('../support/side-by-side');

const BEYOND = [Number.MAX_SAFE_INTEGER, '9007199254740993', '9223372036854775807', '-9223372036854775808'];

describe('stringNumbers', () => {
  compareAll(
    {
      'returns integers as exact strings': async (c) => {
        const replies = [];
        for (const n of BEYOND) {
          await c.set('n', n);
          replies.push(await c.incrby('n', 0));
        }
        return replies;
      },
      'counts subscriptions': async (c) => [
        await c.subscribe('a'),
        await c.unsubscribe('other'),
        await c.unsubscribe('a'),
        await c.unsubscribe()
      ],
      'applies in arrays, pipelines and transactions': async (c) => [
        await c.eval('return {1, {2, "x"}}', 0),
        await c.pipeline().incr('a').exec(),
        await c.multi().incr('a').exec(),
        await c.del('a'),
        await c.hgetall('h')
      ]
    },
    { stringNumbers: true }
  );
});

describe('keyPrefix', () => {
  /** Writes a key in each way that adds the prefix, and returns the names of all keys. */
  async function keysOf(client, { server }) {
    client.defineCommand('store', { lua: "return redis.call('set', KEYS[1], 1)", numberOfKeys: 1 });
    await client.mset('text', 1, 5, 1);
    await client.pipeline().set('pipeline', 1).exec();
    await client.multi().set('transaction', 1).exec();
    await client.store('script');
    return (await server.cli('KEYS', '*')).sort();
  }
  const given = (keyPrefix) => (_, context) => keysOf(context.create({ keyPrefix }), context);
  const assigned = (keyPrefix) => (_, context) => {
    const client = context.create({ keyPrefix: 'app:' });
    client.options.keyPrefix = keyPrefix;
    return keysOf(client, context);
  };

  compareAll({
    'can be a number': given(17),
    'can be an object with toString()': given({ toString: () => 'tenant:' }),
    'is removed by an assigned undefined': assigned(undefined),
    'is removed by an assigned null': assigned(null)
  });
});

describe('options', () => {
  compareAll({
    'reconnectOnError: 2 resends the command to its original database': async (c, context) => {
      const client = context.create({
        reconnectOnError: (error) => error.message.includes('WRONGTYPE') && 2
      });
      await client.select(1);
      await client.set('k', 'text');
      const pushed = client.lpush('k', 1);
      client.select(2);
      await nextEvent(client, 'close');
      await c.select(1);
      await c.del('k');
      const types = [await pushed, await c.type('k')];
      await c.select(2);
      types.push(await c.type('k'));
      await c.select(0);
      return types;
    },
    'reconnectOnError: 2 resends the command after those that the function has issued': async (
      _,
      context
    ) => {
      const client = context.create({
        reconnectOnError: () => {
          client.select(3);
          client.del('k');
          client.select(0);
          return 2;
        }
      });
      for (let round = 0; round < 5; round++) {
        await client.select(3);
        await client.set('k', 'text');
        context.note(await client.sadd('k', 'member'));
        await client.select(3);
        context.note(await client.type('k'));
      }
    },
    'a reconnectOnError that is assigned later is used': async (_, context) => {
      const client = context.create();
      await client.set('k', 'text');
      client.options.reconnectOnError = ({ message }) => context.note('asked', message);
      await context.outcome('lpush', client.lpush('k', 1));
    },
    'a connect listener can call select() without an offline queue': async (_, context) => {
      const client = context.create({ enableOfflineQueue: false });
      await new Promise((resolve) => {
        client.on('connect', () => resolve(context.outcome('select', client.select(2))));
      });
    },
    'enableAutoPipelining counts the commands of a tick': async (c, context) => {
      const client = context.create({ enableAutoPipelining: true });
      await nextEvent(client, 'ready');
      const replies = [client.set('k', 1), client.get('k')];
      context.note(client.autoPipelineQueueSize, c.autoPipelineQueueSize);
      context.note(await Promise.all(replies), client.autoPipelineQueueSize);
    },
    'enableAutoPipelining does not change any reply': async (_, context) => {
      const client = context.create({ enableAutoPipelining: true });
      return Promise.all([
        client.set('k', 1),
        client.incr('k'),
        client.get('k'),
        client.lpush('k', 1).catch((e) => e)
      ]);
    },
    'enableReadyCheck: false emits ready': async (_, context) => {
      const client = context.create({ enableReadyCheck: false });
      await nextEvent(client, 'ready');
      return client.ping();
    },
    readOnly: async (_, context) => {
      const client = context.create({ readOnly: true });
      await context.outcome('get', client.get('k'));
    },
    'can be read from client.options': (_, context) => {
      const client = context.create({ db: 1, keyPrefix: 'x', connectionName: 'n', lazyConnect: true });
      const { db, keyPrefix, connectionName, lazyConnect, host, port, family } = client.options;
      return [db, keyPrefix, connectionName, lazyConnect, host, port, family];
    },
    'have the defaults that other packages read': (_, context) => {
      const { options } = context.create({ lazyConnect: true });
      const { retryStrategy, sentinels, enableReadyCheck, enableOfflineQueue, autoResubscribe } = options;
      context.note('in short', options.maxRetriesPerRequest !== undefined, sentinels, typeof retryStrategy);
      context.note('delays', [1, 2, 100].map(retryStrategy));
      const { autoResendUnfulfilledCommands, enableAutoPipelining, connectTimeout, stringNumbers } = options;
      context.note(enableReadyCheck, enableOfflineQueue, autoResubscribe, autoResendUnfulfilledCommands);
      context.note(enableAutoPipelining, connectTimeout, stringNumbers);
    },
    'maxRetriesPerRequest: null is kept by duplicate()': (_, context) =>
      context.create({ lazyConnect: true, maxRetriesPerRequest: null }).duplicate({ lazyConnect: true })
        .options.maxRetriesPerRequest
  });
});
