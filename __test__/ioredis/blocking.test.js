'use strict';

const { describe } = require('node:test');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { compareAll } = require('../support/side-by-side');

/** A short timeout, in seconds. */
const SHORT = 0.05;

const blockedClients = async ({ server }) => {
  const info = await server.cli('INFO', 'clients');
  return Number(/blocked_clients:(\d+)/.exec(info)[1]);
};

/** Starts a blocking command, and runs `then` once the command is blocked on the server. */
async function meanwhile(context, blocking, then) {
  const outcome = context.outcome('blocking', blocking);
  await pollUntil(async () => (await blockedClients(context)) > 0);
  await then();
  await outcome;
}

describe('blocking commands', () => {
  compareAll({
    'return available elements': async (c) => {
      await c.rpush('l', 1, 2, 3, 4);
      await c.zadd('z', 1, 'a', 2, 'b', 3, 'c');
      return [
        await c.blpop('l', 1),
        await c.brpop('no', 'l', 1),
        await c.brpoplpush('l', 'm', 1),
        await c.blmove('l', 'm', 'LEFT', 'RIGHT', 1),
        await c.bzpopmin('z', 1),
        await c.bzpopmax('z', 1)
      ];
    },
    'return null after their timeout': async (c) => [
      await c.blpop('l', SHORT),
      await c.brpop(['l', 'm'], SHORT),
      await c.brpoplpush('l', 'm', SHORT),
      await c.blmove('l', 'm', 'LEFT', 'RIGHT', SHORT),
      await c.bzpopmin('z', SHORT)
    ],
    'return Buffers': async (c) => {
      await c.rpush('l', Buffer.from([255, 0]));
      return c.blpopBuffer('l', 1);
    },
    'call a callback': async (c, context) => {
      const done = context.callback('blpop');
      c.blpop('l', SHORT, done);
      await done.called;
    },
    'wait for a push': (c, context) =>
      meanwhile(context, c.blpop('l', 0), () => context.server.cli('RPUSH', 'l', 'v')),
    'wait for a stream': (c, context) =>
      meanwhile(context, c.xread('COUNT', 1, 'BLOCK', 0, 'STREAMS', 'x', '$'), () =>
        context.server.cli('XADD', 'x', '1-1', 'f', 'v')
      ),
    'wait for a stream as a group': async (c, context) => {
      await c.xgroup('CREATE', 'x', 'g', '$', 'MKSTREAM');
      await meanwhile(context, c.xreadgroup('GROUP', 'g', 'me', 'BLOCK', 0, 'STREAMS', 'x', '>'), () =>
        context.server.cli('XADD', 'x', '1-1', 'f', 'v')
      );
    },
    'return null after the BLOCK time of XREAD': (c) => c.xread('BLOCK', 20, 'STREAMS', 'x', '$'),
    'return 0 from WAIT without replicas': async (c) => [
      await c.set('k', 1),
      await c.wait(0, 10),
      await c.wait(1, 10)
    ],
    'reject a key of the wrong type': async (c, context) => {
      await c.set('k', 'text');
      await context.outcome('blpop', c.blpop('k', 1));
    },
    'end at blockingTimeout if they were called without a connection': (_, context) =>
      context.create({ blockingTimeout: 50 }).blpop('none', 600),
    'run after earlier commands that were not awaited': async (c) => {
      c.set('large', 'x'.repeat(5e6));
      c.xgroup('CREATE', 's', 'g', '$', 'MKSTREAM');
      c.xadd('s', '1-1', 'f', 'v');
      return c.xreadgroup('GROUP', 'g', 'c', 'BLOCK', 1000, 'STREAMS', 's', '>');
    },
    'work in a pipeline': (c) => c.pipeline().rpush('l', 'a').blpop('l', 0).exec(),
    'need only one connection, as do subscriptions': async (_, context) => {
      const create = () => context.create({ connectionName: 'counted' });
      const [worker, subscriber] = [create(), create()];
      worker.blpop('none', 0).catch(() => {});
      await subscriber.subscribe('news');
      await pollUntil(async () =>
        (await context.server.cli('INFO', 'clients')).includes('blocked_clients:1')
      );
      const list = (await context.server.cli('CLIENT', 'LIST')).trim().split('\n');
      return list.filter((line) => line.includes('counted ')).length;
    },
    'receive an entry that is added right after XREAD BLOCK with $': async (c, context) => {
      const reader = context.create();
      await nextEvent(reader, 'ready');
      const entry = reader.xread('BLOCK', 2000, 'STREAMS', 's', '$');
      await c.xadd('s', '1-1', 'f', 'v');
      return entry;
    },
    'leave SELECT in effect for all later commands': async (c) => {
      await c.set('k', 'in 0');
      const replies = await Promise.all([
        c.select(1),
        c.get('k'),
        c.set('k', 'in 1'),
        c.select(0),
        c.get('k')
      ]);
      return [replies, await c.select(99).catch((error) => error.message)];
    },
    'reject an invalid timeout': (c) => c.blpop('l', 'soon'),
    'reject a negative timeout': (c) => c.blpop('l', -1e6),
    'are rejected by CLIENT UNBLOCK ... ERROR': (c, context) =>
      meanwhile(context, c.blpop('l', 0), async () => {
        const list = await context.server.cli('CLIENT', 'LIST');
        const [, id] = /^id=(\d+) .* flags=b .* cmd=blpop/m.exec(list);
        await context.server.cli('CLIENT', 'UNBLOCK', id, 'ERROR');
      }),
    'leave one entry with the name of the client in CLIENT LIST': async (_, context) => {
      const client = context.create({ connectionName: 'worker' });
      await client.ping();
      await meanwhile(context, client.blpop('l', 0), async () => {
        context.note('workers', (await context.server.cli('CLIENT', 'LIST')).match(/ name=worker /g).length);
        await context.server.cli('RPUSH', 'l', 1);
      });
    },
    'do not make a pending quit() close a newer connection': async (_, context) => {
      const client = context.create();
      await client.ping();
      await meanwhile(context, client.blpop('l', 0), async () => {
        const left = client.quit().catch(() => undefined);
        const ended = nextEvent(client, 'end');
        client.disconnect();
        await ended;
        await client.connect();
        await left;
      });
      const again = client.blpop('l', 0);
      await context.server.cli('RPUSH', 'l', 'v');
      return [await again, client.status];
    },
    'do not block in a transaction': (c) => c.multi().blpop('l', 0).rpush('l', 1).blpop('l', 0).exec()
  });
  compareAll(
    {
      'apply keyPrefix': async (c) => [
        await c.rpush('l', 1),
        await c.blpop('l', 1),
        await c.xadd('x', '1-1', 'f', 'v'),
        await c.xread('BLOCK', 10, 'STREAMS', 'x', '0')
      ],
      'apply keyPrefix if the group and the consumer are named streams': async (c, { server }) => {
        await server.cli('XGROUP', 'CREATE', 'p:x', 'streams', '0', 'MKSTREAM');
        await c.xadd('x', '1-1', 'f', 'v');
        return c.xreadgroup('GROUP', 'streams', 'streams', 'BLOCK', 10, 'STREAMS', 'x', '>');
      }
    },
    { keyPrefix: 'p:' }
  );
});
