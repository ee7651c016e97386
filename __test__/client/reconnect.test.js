// test: quick
'use strict';

const { test } = require('node:test');
const assert = require('node:assert/strict');
const { Redis } = require('../..');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');

/** Starts continuous writers, so that every kill happens with commands in flight and others being sent. */
function writeForEver(client, writers) {
  let stopped = false;
  const loops = Array.from({ length: writers }, async () => {
    // A closed client rejects immediately, so the loop would spin without the second condition.
    while (!stopped && client.status !== 'end')
      await client.set('key', 'value'.repeat(20)).catch(() => undefined);
  });
  return async () => {
    stopped = true;
    await Promise.all(loops);
  };
}

test('a server that dies under load does not affect clients of other servers', async (t) => {
  const [dying, healthy] = await Promise.all([startRedis({}), startRedis({})]);
  t.after(() => Promise.all([dying.stop(), healthy.stop()]));
  const [a, b] = [new Redis(dying.port), new Redis(healthy.port)];
  a.on('error', () => undefined);
  t.after(() => {
    for (const client of [a, b]) client.disconnect();
  });
  await Promise.all([nextEvent(a, 'ready'), nextEvent(b, 'ready')]);
  const stop = writeForEver(a, 50);
  t.after(stop);
  for (let round = 0; round < 8; round++) {
    const closed = nextEvent(a, 'close');
    dying.kill('SIGKILL');
    await closed;
    assert.equal(await b.incr('rounds'), round + 1);
    const ready = nextEvent(a, 'ready');
    await dying.restart();
    await ready;
  }
  await stop();
  assert.equal(await a.get('key'), 'value'.repeat(20));
});
