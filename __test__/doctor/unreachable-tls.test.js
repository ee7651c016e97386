'use strict';

const assert = require('node:assert/strict');
const net = require('node:net');
const { it } = require('node:test');
const { checkTls } = require('../../cli/checks/tls');
const { collectTls } = require('../../cli/facts/tls');
const { startRedis } = require('../../scripts/servers/redis-server');

it('doctor does not blame TLS for a node that drops connection attempts', async (t) => {
  // The kernel drops further attempts when the backlog of a stopped server is full, like a host that is off.
  const redis = await startRedis({ args: ['tcp-backlog 1'] });
  t.after(() => redis.stop());
  redis.pause();
  for (let n = 0; n < 4; n++) {
    const socket = net.connect(redis.port, redis.host).on('error', () => {});
    t.after(() => socket.destroy());
  }
  const address = `${redis.host}:${redis.port}`;
  const tls = [await collectTls(address, {})];
  const nodes = [{ address, reach: { ok: false, code: 'ETIMEDOUT', message: 'connect timed out' } }];
  assert.deepEqual(checkTls({ tls, nodes, sentinels: [], configuration: {} }), []);
});
