// test: cli
'use strict';

// Checks that the normal binary has no panic points. `npm run panics` tests the panics in a separate build.

const assert = require('node:assert/strict');
const path = require('node:path');
const { it } = require('node:test');
const { Redis } = require('../..');
const { binaryName } = require('../../lib/connection/native/find-native');
const { check } = require('../../scripts/release/check-artifacts');
const { startRedis } = require('../../scripts/servers/redis-server');

it('the normal binary has no panic injection points', async () => {
  const findings = await check(path.join(__dirname, '../..', binaryName()));
  assert.deepEqual(
    findings.filter(({ name }) => name === 'injected panics').map(({ found }) => found),
    ['none']
  );
  const redis = await startRedis();
  const client = new Redis({ host: redis.host, port: redis.port, connectionName: 'panic:drain:always' });
  assert.equal(await client.ping(), 'PONG');
  client.disconnect();
  await redis.stop();
});
