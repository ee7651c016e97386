// test: quick
'use strict';

// A server may reject a command after its first lines, before the client has sent the rest.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { Redis } = require('../..');
const { RespParser } = require('../../scripts/servers/resp-parser');
const { startRedis } = require('../../scripts/servers/redis-server');
const { HANDSHAKE_REPLIES, mockServerFor } = require('../support/mock-server');

/** More than any socket takes at once. */
const HUGE = 'x'.repeat(20_000_000);

/** A client, and what it tells of ends of its connections. */
function watched(t, options) {
  const client = new Redis(options);
  const told = { codes: new Set(), reasons: [] };
  client.on('error', (error) => told.codes.add(error.code));
  client.on('lost', (reason) => told.reasons.push(reason));
  t.after(() => client.disconnect());
  return { client, ...told };
}

describe('a value beyond the size limit of the server', () => {
  it('is rejected with the error of the server, and the next command succeeds', async (t) => {
    const redis = await startRedis({ args: ['proto-max-bulk-len 1mb'] });
    t.after(() => redis.stop());
    const { client, codes, reasons } = watched(t, { host: redis.host, port: redis.port });
    for (let round = 0; round < 5; round++) {
      const set = client.set('huge', HUGE);
      const next = client.set('small', round);
      await assert.rejects(set, /Protocol error: invalid bulk length/);
      assert.equal(await next, 'OK');
      assert.equal(await client.get('small'), String(round));
    }
    assert.equal(codes.has('ERR_REDIS_INTERNAL'), false);
    assert.doesNotMatch(reasons.join(), /internal error/);
  });
});

/**
 * Answers a SET by its first bytes and reads no further; the connections after the first are those of a Redis.
 * @param {string} answer
 */
function hasty(answer) {
  let isFirst = true;
  return (socket) => {
    const parser = new RespParser();
    const rash = isFirst;
    isFirst = false;
    socket.on('data', (chunk) => {
      if (rash && /\bset\r\n/i.test(chunk.toString('latin1'))) {
        socket.pause();
        socket.write(answer);
        return;
      }
      for (const { value } of parser.push(chunk)) {
        socket.write(HANDSHAKE_REPLIES[String(value[0]).toLowerCase()] ?? '+later\r\n');
      }
    });
  };
}

describe('a server that replies before it has read the whole command', () => {
  for (const [kind, answer] of Object.entries({
    'with an error': '-ERR too large\r\n',
    'with success': '+OK\r\n'
  })) {
    it(`${kind}: the client reconnects, and later commands succeed`, async (t) => {
      const server = await mockServerFor(t, { onConnect: hasty(answer) });
      const { client, codes, reasons } = watched(t, { host: server.host, port: server.port });
      const [set] = await Promise.allSettled([client.set('huge', HUGE)]);
      if (set.status === 'rejected') assert.match(set.reason.message, /too large/);
      else assert.equal(set.value, 'OK');
      assert.equal(await client.get('k'), 'later');
      assert.equal(reasons.length, 1);
      assert.match(reasons[0], /replied to a command before all of it was sent/);
      assert.deepEqual([...codes], ['ERR_REDIS_PROTOCOL']);
      assert.equal(server.accepted, 2);
    });
  }
});
