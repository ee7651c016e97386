'use strict';

// Programs that lose their connection.

const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');
const { nextEvent } = require('../../support/next-event');
const { outcome, range, soon, times, until } = require('../checks');
const { QUEUES, RETRIES, SUBSCRIBES } = require('./exceptions');

/** @typedef {import('../run').Context} Context */

/**
 * Tracks the prefixes `a:` and `b:` with one command each.
 * @param {Context} context
 */
async function trackTwoPrefixes({ client, server, connectToMaster, onEnd }) {
  const listener = await connectToMaster();
  onEnd(() => listener.close());
  const id = await listener.command('CLIENT', 'ID');
  await listener.subscribe('subscribe', '__redis__:invalidate');
  const invalidated = new Set();
  listener.on('push', ([, , keys]) => invalidated.add(String(keys)));
  const track = (/** @type {string} */ prefix) =>
    outcome(client.client('TRACKING', 'ON', 'REDIRECT', id, 'BCAST', 'PREFIX', prefix));
  await client.client('TRACKING', 'OFF');
  assert.deepEqual([await track('a:'), await track('b:')], ['OK', 'OK']);
  const untilTracked = () =>
    until('both prefixes are tracked', async () => {
      for (const name of ['a:1', 'b:1']) await server('INCR', name);
      return invalidated.has('a:1') && invalidated.has('b:1');
    });
  return { track, untilTracked };
}

/** @type {Record<string, import('.').Program>} */
module.exports = {
  'queued-commands': {
    rule: 'what is called without a connection runs once and in order on the next one',
    except: QUEUES,
    async run({ client, bindHelpers, network, server, key, expect }) {
      client.defineCommand('add', { numberOfKeys: 1, lua: "return redis.call('incr', KEYS[1])" });
      await client.add('n');
      await network.down();
      const replies = Promise.all([
        client.incr('n'),
        client.multi().incr('n').exec(),
        client.add('n'),
        bindHelpers().incrKey('n', 60),
        client.get('n'),
        client.rpush('jobs', 'a'),
        client.blpop('jobs', 0),
        client.wait(1, 0)
      ]);
      await network.up();
      expect(await soon(replies), [2, [[null, 3]], 4, 5, '5', 1, [key('jobs'), 'a'], 1]);
      expect(await server('GET', key('n')), '5');
    }
  },

  'queued-behind-blocking': {
    rule: 'what is called behind a blocking command without a connection does not overtake earlier commands',
    options: { retryStrategy: () => 400 },
    isOwn: true,
    except: QUEUES,
    async run({ client, network, expect }) {
      await client.ping();
      await network.down();
      const replies = [client.rpush('list', 'a'), client.blpop('jobs', 0), client.rpush('list', 'b')];
      // A second connection that did not wait would be ready long before the main one.
      await nextEvent(client, 'close');
      await network.up();
      expect(await soon(replies[2]), 2);
      await client.rpush('jobs', 'job');
      await Promise.all(replies);
    }
  },

  'lost-reply': {
    rule: 'without its reply, a read is retried, and INCR runs at most once',
    isOwn: true,
    except: { ...QUEUES, ...RETRIES, retryAlways: 'INCR may run twice' },
    async run({ client, network, server, key, expect }) {
      await client.set('k', 'v');
      for (const { upstream } of network.proxy.open) upstream.pause();
      const [read, write] = [outcome(client.get('k')), outcome(client.incr('n'))];
      // The client may also hold the write back, because the server is silent.
      for (let tries = 0; tries < 10 && !(await server('EXISTS', key('n'))); tries++) await sleep(10);
      await network.interrupt();
      expect(await soon(read), 'v');
      const result = await soon(write);
      const count = Number(await server('GET', key('n')));
      if (result === 'ERR_REDIS_MAYBE_EXECUTED') assert.ok(count <= 1, `INCR ran ${count} times`);
      else expect([result, count], [1, 1]);
    }
  },

  'watch-through-outage': {
    rule: 'a change during an outage makes a watched transaction fail',
    isOwn: true,
    except: QUEUES,
    async run({ client, network, server, key, expect }) {
      await client.watch('n');
      await network.down();
      await server('SET', key('n'), 10);
      await network.up();
      expect(await soon(client.multi().incr('n').exec()), null);
      await client.watch('n');
      expect(await client.multi().incr('n').exec(), [[null, 11]]);
    }
  },

  'scan-through-outage': {
    rule: 'a scan returns all keys although its connection is replaced',
    except: { ...QUEUES, ...RETRIES },
    async run({ client, network, key, expect }) {
      const names = range(60, (n) => `k${n}`);
      await client.mset(names.flatMap((name) => [name, 1]));
      const found = new Set();
      let outage;
      for await (const page of client.scanStream({ match: key('k*'), count: 5, highWaterMark: 1 })) {
        outage ??= network.interrupt();
        await outage;
        for (const name of page) found.add(name);
      }
      expect(found, new Set(names.map(key)));
    }
  },

  'pop-through-outage': {
    rule: 'a blocking pop continues after an orderly close',
    except: { ...QUEUES, ...RETRIES },
    async run({ client, network, server, key, countBlocked, untilBlocked, expect }) {
      await client.ping();
      const others = await countBlocked();
      const popped = outcome(client.blpop('jobs', 0));
      await untilBlocked(others);
      await network.interrupt();
      await until('a push is taken', async () => {
        // The server may give an element to the old connection before it notices the close.
        await server('RPUSH', key('jobs'), 'a');
        return Promise.race([popped.then(() => true), sleep(20)]);
      });
      expect(await popped, [key('jobs'), 'a']);
    }
  },

  'subscriptions-restored': {
    rule: 'a new connection has the subscriptions of the old one',
    except: SUBSCRIBES,
    async run({ client, network, server, expect }) {
      const received = new Set();
      client.on('message', (/** @type {string} */ channel) => received.add(channel));
      await client.subscribe('news:0', 'news:1', 'news:2');
      await client.unsubscribe('news:0');
      await network.interrupt();
      await until('messages arrive', async () => {
        await times(3, (n) => server('PUBLISH', `news:${n}`, 'a'));
        return received.size >= 2;
      });
      expect(received, new Set(['news:1', 'news:2']));
    }
  },

  'state-restored': {
    rule: 'a new connection has the database and the user that the server had accepted',
    isOwn: true,
    except: QUEUES,
    async run({ client, network, server, key, expect }) {
      await server('ACL', 'SETUSER', 'reader', 'on', '>secret', '~*', '&*', '+@all', '-set');
      await server('SELECT', 7);
      await server('SET', key('k'), 'in 7');
      await Promise.all([client.select(7), client.auth('reader', 'secret')]);
      expect(await outcome(client.select(1000)), 'ERR');
      expect(await outcome(client.auth('reader', 'wrong')), 'WRONGPASS');
      await network.interrupt();
      expect([await soon(client.get('k')), await soon(client.set('k', 1))], ['in 7', 'NOPERM']);
    }
  },

  'tracking-restored': {
    rule: 'a new connection has the tracking that the server had accepted',
    isOwn: true,
    async run(context) {
      const { track, untilTracked } = await trackTwoPrefixes(context);
      context.expect(await track('a:overlapping'), 'ERR');
      await context.network.interrupt();
      await untilTracked();
    }
  },

  'tracking-sent-again': {
    rule: 'an app may turn tracking on again after a reconnection, as it must with ioredis',
    except: QUEUES,
    async run(context) {
      const { track, untilTracked } = await trackTwoPrefixes(context);
      await context.network.interrupt();
      context.expect([await track('a:'), await track('b:')], ['OK', 'OK']);
      await untilTracked();
    }
  }
};
