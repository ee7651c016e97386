'use strict';

// RESP3 allows a push message only between replies, but older servers also send one between the elements of a reply.
// Redis 7.0 does so with a message of a subscription, and Redis 6.2.6 also with an invalidation.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { clientFor, redisFor } = require('../support/fixtures');
const { HANDSHAKE_REPLIES, mockServerFor } = require('../support/mock-server');

const connect = (t, { host, port }) => clientFor(t, { host, port, protocol: 3 });

describe('a push message that the client causes in a transaction', () => {
  it('is a message event, and each command gets its own reply', async (t) => {
    const { client, errors } = connect(t, await redisFor(t));
    await client.mset('a', 'value of a', 'b', 'value of b');
    await client.subscribe('news');

    const message = once(client, 'message');
    const replies = await Promise.all([
      client.multi().publish('news', 'hello').get('a').exec(),
      client.get('b'),
      client.ping()
    ]);

    const results = [
      [null, 1],
      [null, 'value of a']
    ];
    assert.deepEqual(replies, [results, 'value of b', 'PONG']);
    assert.deepEqual(await message, ['news', 'hello']);
    assert.deepEqual(errors, []);
  });

  it('is a push event if it is an invalidation', async (t) => {
    const { client, errors } = connect(t, await redisFor(t));
    await client.client('TRACKING', 'ON');
    await client.get('n');

    const push = once(client, 'push');
    const replies = await Promise.all([client.multi().incr('n').exec(), client.incr('n')]);

    assert.deepEqual(replies, [[[null, 1]], 2]);
    assert.deepEqual(await push, ['invalidate', ['n']]);
    assert.deepEqual(errors, []);
  });
});

it('push messages within a reply leave it unchanged, wherever a read ends', async (t) => {
  const push = (key) => `>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\n${key}\r\n`;
  // The texts look like the beginning of a push message.
  const reply = `*3\r\n${push('a')}$4\r\n>2\r\n\r\n*2\r\n+>\r\n${push('b')}${push('c')}:7\r\n${push('d')}_\r\n`;
  async function sendInTwoParts(socket, cut) {
    socket.setNoDelay().write(`+before\r\n${reply.slice(0, cut)}`);
    // The pause lets the client read the first part alone.
    await sleep(2);
    socket.write(reply.slice(cut));
  }
  const server = await mockServerFor(t, {
    handshake: { ...HANDSHAKE_REPLIES, hello: '%1\r\n+proto\r\n:3\r\n' },
    onCommand(socket, [name, cut]) {
      if (name === 'mget') sendInTwoParts(socket, Number(cut));
    }
  });
  const { client, errors } = connect(t, server);
  const invalidated = [];
  client.on('push', (_kind, keys) => invalidated.push(...keys));

  for (let cut = 0; cut < reply.length; cut++) {
    const replies = await Promise.all([client.get('k'), client.mget(cut)]);
    assert.deepEqual(replies, ['before', ['>2\r\n', ['>', 7], null]], `cut at ${cut}`);
    assert.deepEqual(invalidated.splice(0), ['a', 'b', 'c', 'd'], `cut at ${cut}`);
  }
  assert.deepEqual(errors, []);
});

it('elements of the handshake that look like push messages do not stall it', async (t) => {
  const handshake = { ...HANDSHAKE_REPLIES, hello: `%1\r\n+modules\r\n*20\r\n${'>0\r\n'.repeat(20)}` };
  const { client, errors } = connect(t, await mockServerFor(t, { handshake }));
  assert.equal(await client.ping(), 'PONG');
  assert.deepEqual(errors, []);
});
