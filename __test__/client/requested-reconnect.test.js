'use strict';

// The application replaces a working connection, with `disconnect(true)` or `reconnectOnError`.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { clientFor, proxiesFor, redisFor } = require('../support/fixtures');

/** Connects a client to the server `old`, through an address whose later connections lead to `next` after `move()`. */
async function movingAddress(t, options) {
  const [old, next] = await Promise.all([redisFor(t), redisFor(t)]);
  const [proxy] = (await proxiesFor(t, [old])).proxies;
  const { client } = clientFor(t, { host: proxy.host, port: proxy.port, ...options });
  await client.ping();
  const move = () => {
    proxy.target = next;
  };
  return { old, next, proxy, client, move };
}

describe('disconnect(true)', () => {
  it('takes the next pop of a worker to the new server', async (t) => {
    const { old, next, client, move } = await movingAddress(t);
    // The push opens a second connection, which is idle afterwards.
    await Promise.all([client.blpop('jobs', 0), client.rpush('jobs', 'first')]);
    await Promise.all([old.cli('RPUSH', 'jobs', 'old'), next.cli('RPUSH', 'jobs', 'new')]);
    await client.ping();

    move();
    client.disconnect(true);
    assert.deepEqual(await client.blpop('jobs', 0), ['jobs', 'new']);
  });

  it('takes the commands beside a blocking read to the new server', async (t) => {
    const { next, client, move } = await movingAddress(t);
    client.xread('BLOCK', 0, 'STREAMS', 'none', 0);
    await client.ping();

    move();
    const before = client.incr('n');
    client.disconnect(true);
    assert.deepEqual(await Promise.all([before, client.incrby('n', 10)]), [1, 10]);
    assert.equal(await next.cli('GET', 'n'), '10');
  });
});

describe('the commands that reconnectOnError resends', () => {
  async function fullServer(t) {
    const place = await movingAddress(t, { reconnectOnError: ({ code }) => code === 'OOM' && 2 });
    await place.old.cli('CONFIG', 'SET', 'maxmemory', 1);
    place.move();
    return place;
  }

  it('share a connection, and keep their order', async (t) => {
    const { proxy, client } = await fullServer(t);
    const numbers = Array.from({ length: 100 }, (_, n) => n + 1);
    assert.deepEqual(await Promise.all(numbers.map(() => client.incr('n'))), numbers);
    assert.ok(proxy.accepted <= 20, `${proxy.accepted} connections`);
  });

  it('do not follow a pending subscription', async (t) => {
    const { client } = await fullServer(t);
    client.options.reconnectOnError = ({ code }) => {
      if (code !== 'OOM') return false;
      // The subscription waits for the new socket, ahead of the resent command.
      client.disconnect(true);
      client.subscribe('news');
      return 2;
    };
    assert.equal(await client.incr('n'), 1);
  });

  it('use the database of their call', async (t) => {
    const { next, client } = await fullServer(t);
    await Promise.all([client.incr('n'), client.select(1)]);
    assert.equal(await next.cli('GET', 'n'), '1');
  });
});
