'use strict';

const { describe } = require('node:test');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { compareAll } = require('../support/side-by-side');

const MESSAGES = ['message', 'messageBuffer', 'pmessage', 'pmessageBuffer', 'smessage', 'smessageBuffer'];

/** Creates a subscriber that records all messages. Its method `messages` waits for `count` of them. */
function subscriber(context, options) {
  const client = context.record(context.create(options), ...MESSAGES);
  client.messages = (event, count) =>
    new Promise((resolve) => {
      let seen = 0;
      client.on(event, () => ++seen === count && setImmediate(resolve));
    });
  return client;
}

const publish = (context, ...args) => context.server.cli('PUBLISH', ...args);

describe('subscribe', () => {
  compareAll({
    'returns the number of subscriptions': async (_, context) => {
      const client = subscriber(context);
      return [
        await client.subscribe('a'),
        await client.subscribe('b', 'c'),
        await client.subscribe(['d', 'e']),
        await client.psubscribe('p*'),
        await client.subscribe('a'),
        await client.unsubscribe('a', 'b'),
        await client.punsubscribe('p*'),
        await client.unsubscribe('c', 'd'),
        await client.psubscribe(['n*', '?port'])
      ];
    },
    'rejects without a channel': (_, context) => context.create().subscribe(),
    'delivers messages': async (_, context) => {
      const client = subscriber(context);
      const got = client.messages('message', 2);
      await client.subscribe('a', 'b');
      const receivers = [await publish(context, 'a', 'one'), await publish(context, 'c', 'lost')];
      await publish(context, 'b', '');
      await got;
      return receivers;
    },
    'delivers a message that matches a channel and a pattern to both': async (_, context) => {
      const client = subscriber(context);
      const got = Promise.all([client.messages('message', 1), client.messages('pmessage', 1)]);
      await client.subscribe('kanäle');
      await client.psubscribe('k*', 'b?');
      await publish(context, 'kanäle', '\u{1F600} 中文');
      await got;
    },
    'delivers binary messages': async (_, context) => {
      const client = context.create();
      const got = nextEvent(client, 'messageBuffer');
      client.on('messageBuffer', (channel, message) => context.note(channel, message));
      await client.subscribe(Buffer.from([1, 255]));
      await publish(context, Buffer.from([1, 255]), Buffer.from([255, 0, 10]));
      await got;
      return client.unsubscribe(Buffer.from([1, 255]));
    },
    'calls a callback': async (_, context) => {
      const client = subscriber(context);
      const done = context.callback('subscribe');
      client.subscribe('a', 'b', done);
      await done.called;
    },
    'works before the client has connected': async (_, context) => {
      const client = subscriber(context, { lazyConnect: true });
      const got = client.messages('message', 1);
      await client.subscribe('a');
      await publish(context, 'a', 'x');
      await got;
    },
    shards: async (_, context) => {
      const client = subscriber(context);
      const got = client.messages('smessage', 1);
      context.note('subscribed', await client.ssubscribe('a'));
      await context.server.cli('SPUBLISH', 'a', 'x');
      await got;
      context.note('unsubscribed', await client.sunsubscribe());
    },
    'is visible in PUBSUB': async (c, context) => {
      const client = subscriber(context);
      await client.subscribe('a');
      return [await c.pubsub('CHANNELS'), await c.pubsub('NUMSUB', 'a', 'b'), await c.pubsub('NUMPAT')];
    }
  });
  compareAll(
    {
      'treats keyPrefix as ioredis does': async (c, context) => {
        const client = subscriber(context);
        const got = client.messages('message', 1);
        await client.subscribe('a');
        await c.publish('a', 'x');
        await got;
        return context.server.cli('PUBSUB', 'CHANNELS');
      }
    },
    { keyPrefix: 'p:' }
  );
});

describe('subscriber mode', () => {
  compareAll({
    'rejects other commands': async (_, context) => {
      const client = subscriber(context);
      await client.subscribe('a');
      await context.outcome(client.status, client.get('k'));
      await context.outcome('pipeline', () => client.pipeline().get('k').exec());
    },
    'allows PING': {
      run: async (_, context) => {
        const client = subscriber(context);
        await client.subscribe('a');
        return client.ping();
      },
      differs: 'subscriber-ping',
      ours: [['end', 'PONG']]
    },
    'ends with the last subscription': async (_, context) => {
      const client = subscriber(context);
      await client.subscribe('a');
      await client.psubscribe('b');
      await client.unsubscribe('a');
      await context.outcome('between', client.get('k'));
      await client.punsubscribe();
      await context.outcome('afterwards', client.get('k'));
    },
    'ends with quit()': async (c, context) => {
      const client = subscriber(context);
      await client.subscribe('a');
      const ended = nextEvent(client, 'end');
      context.note('quit', await client.quit());
      await ended;
      await pollUntil(async () => (await c.pubsub('CHANNELS')).length === 0);
      return client.subscribe('more');
    }
  });
});

/** Returns the IDs of the connections that have subscriptions. */
async function connections(context) {
  const list = await context.server.cli('CLIENT', 'LIST', 'TYPE', 'pubsub');
  return [...list.matchAll(/^id=(\d+)/gm)].map(([, id]) => id);
}

/** Kills the connection of the only subscriber. */
async function cut(context) {
  const [id] = await connections(context);
  await context.server.cli('CLIENT', 'KILL', 'ID', id);
  return id;
}

describe('a subscriber that loses its connection', () => {
  compareAll({
    'emits the reconnect events, so that the application can catch up': async (_, context) => {
      for (const autoResubscribe of [true, false]) {
        const client = context.create({ autoResubscribe, retryStrategy: () => 10 });
        await client.subscribe('a');
        const back = nextEvent(client, 'ready');
        for (const event of ['close', 'reconnecting', 'connect', 'ready'])
          client.on(event, () => context.note(event));
        await cut(context);
        await back;
        await context.outcome('subscribe', client.subscribe('a'));
        client.disconnect();
        await nextEvent(client, 'end');
      }
    },
    'may be closed by a listener': async (_, context) => {
      const client = context.create({ retryStrategy: () => 10 });
      await client.subscribe('a');
      client.on('close', () => context.note('close'));
      const closed = nextEvent(client, 'close');
      client.once('close', () => client.disconnect());
      await cut(context);
      await closed;
      await pollUntil(async () => (await connections(context)).length === 0);
      await new Promise(setImmediate);
    }
  });
});
