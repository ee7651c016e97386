'use strict';

const { describe } = require('node:test');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { compareAll } = require('../support/side-by-side');

const MESSAGES = ['message', 'messageBuffer', 'pmessage', 'pmessageBuffer', 'smessage', 'smessageBuffer'];

/** Creates a subscriber that records all messages. Its method `messages` waits for `count` of them. */
function subscriber(stage, options) {
  const client = stage.record(stage.create(options), ...MESSAGES);
  client.messages = (event, count) =>
    new Promise((resolve) => {
      let seen = 0;
      client.on(event, () => ++seen === count && setImmediate(resolve));
    });
  return client;
}

const publish = (stage, ...args) => stage.server.cli('PUBLISH', ...args);

describe('subscribe', () => {
  compareAll({
    'returns the number of subscriptions': async (_, stage) => {
      const client = subscriber(stage);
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
    'rejects without a channel': (_, stage) => stage.create().subscribe(),
    'delivers messages': async (_, stage) => {
      const client = subscriber(stage);
      const got = client.messages('message', 2);
      await client.subscribe('a', 'b');
      const receivers = [await publish(stage, 'a', 'one'), await publish(stage, 'c', 'lost')];
      await publish(stage, 'b', '');
      await got;
      return receivers;
    },
    'delivers a message that matches a channel and a pattern to both': async (_, stage) => {
      const client = subscriber(stage);
      const got = Promise.all([client.messages('message', 1), client.messages('pmessage', 1)]);
      await client.subscribe('kanäle');
      await client.psubscribe('k*', 'b?');
      await publish(stage, 'kanäle', '\u{1F600} 中文');
      await got;
    },
    'delivers binary messages': async (_, stage) => {
      const client = stage.create();
      const got = nextEvent(client, 'messageBuffer');
      client.on('messageBuffer', (channel, message) => stage.note(channel, message));
      await client.subscribe(Buffer.from([1, 255]));
      await publish(stage, Buffer.from([1, 255]), Buffer.from([255, 0, 10]));
      await got;
      return client.unsubscribe(Buffer.from([1, 255]));
    },
    'calls a callback': async (_, stage) => {
      const client = subscriber(stage);
      const done = stage.callback('subscribe');
      client.subscribe('a', 'b', done);
      await done.called;
    },
    'works before the client has connected': async (_, stage) => {
      const client = subscriber(stage, { lazyConnect: true });
      const got = client.messages('message', 1);
      await client.subscribe('a');
      await publish(stage, 'a', 'x');
      await got;
    },
    shards: async (_, stage) => {
      const client = subscriber(stage);
      const got = client.messages('smessage', 1);
      stage.note('subscribed', await client.ssubscribe('a'));
      await stage.server.cli('SPUBLISH', 'a', 'x');
      await got;
      stage.note('unsubscribed', await client.sunsubscribe());
    },
    'is visible in PUBSUB': async (c, stage) => {
      const client = subscriber(stage);
      await client.subscribe('a');
      return [await c.pubsub('CHANNELS'), await c.pubsub('NUMSUB', 'a', 'b'), await c.pubsub('NUMPAT')];
    }
  });
  compareAll(
    {
      'treats keyPrefix as ioredis does': async (c, stage) => {
        const client = subscriber(stage);
        const got = client.messages('message', 1);
        await client.subscribe('a');
        await c.publish('a', 'x');
        await got;
        return stage.server.cli('PUBSUB', 'CHANNELS');
      }
    },
    { keyPrefix: 'p:' }
  );
});

describe('subscriber mode', () => {
  compareAll({
    'rejects other commands': async (_, stage) => {
      const client = subscriber(stage);
      await client.subscribe('a');
      await stage.outcome(client.status, client.get('k'));
      await stage.outcome('pipeline', () => client.pipeline().get('k').exec());
    },
    'allows PING': {
      run: async (_, stage) => {
        const client = subscriber(stage);
        await client.subscribe('a');
        return client.ping();
      },
      differs: 'subscriber-ping',
      ours: [['end', 'PONG']]
    },
    'ends with the last subscription': async (_, stage) => {
      const client = subscriber(stage);
      await client.subscribe('a');
      await client.psubscribe('b');
      await client.unsubscribe('a');
      await stage.outcome('between', client.get('k'));
      await client.punsubscribe();
      await stage.outcome('afterwards', client.get('k'));
    },
    'ends with quit()': async (c, stage) => {
      const client = subscriber(stage);
      await client.subscribe('a');
      const ended = nextEvent(client, 'end');
      stage.note('quit', await client.quit());
      await ended;
      await pollUntil(async () => (await c.pubsub('CHANNELS')).length === 0);
      return client.subscribe('more');
    }
  });
});

/** Returns the IDs of the connections that have subscriptions. */
async function connections(stage) {
  const list = await stage.server.cli('CLIENT', 'LIST', 'TYPE', 'pubsub');
  return [...list.matchAll(/^id=(\d+)/gm)].map(([, id]) => id);
}

/** Kills the connection of the only subscriber. */
async function cut(stage) {
  const [id] = await connections(stage);
  await stage.server.cli('CLIENT', 'KILL', 'ID', id);
  return id;
}

describe('a subscriber that loses its connection', () => {
  compareAll({
    'emits the reconnect events, so that the application can catch up': async (_, stage) => {
      for (const autoResubscribe of [true, false]) {
        const client = stage.create({ autoResubscribe, retryStrategy: () => 10 });
        await client.subscribe('a');
        const back = nextEvent(client, 'ready');
        for (const event of ['close', 'reconnecting', 'connect', 'ready'])
          client.on(event, () => stage.note(event));
        await cut(stage);
        await back;
        await stage.outcome('subscribe', client.subscribe('a'));
        client.disconnect();
        await nextEvent(client, 'end');
      }
    },
    'may be closed by a listener': async (_, stage) => {
      const client = stage.create({ retryStrategy: () => 10 });
      await client.subscribe('a');
      client.on('close', () => stage.note('close'));
      const closed = nextEvent(client, 'close');
      client.once('close', () => client.disconnect());
      await cut(stage);
      await closed;
      await pollUntil(async () => (await connections(stage)).length === 0);
      await new Promise(setImmediate);
    }
  });
});
