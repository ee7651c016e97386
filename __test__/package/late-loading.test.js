// test: runtime
'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { test } = require('node:test');
const { binaryName } = require('../../lib/connection/native/find-native');
const { packRoot, unpack } = require('../../scripts/pack');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');

/** Everything that a client does for the first time only when the package is gone. */
const FIRST_TIMES = {
  multi: (redis) => redis.multi().set('k', 'v').exec(),
  watch: (redis) => redis.watch('k'),
  blpop: (redis) => redis.blpop('none', 0.01),
  subscribe: async (redis) => {
    const subscriber = redis.duplicate();
    await subscriber.subscribe('news');
    subscriber.disconnect();
  },
  script: (redis) => {
    redis.defineCommand('echoed', { lua: 'return ARGV[1]', numberOfKeys: 0 });
    return redis.echoed('x');
  },
  select: (redis) => redis.select(1),
  wait: (redis) => redis.wait(0, 10),
  'scan stream': async (redis) => {
    for await (const _page of redis.scanStream());
  },
  monitor: async (redis) => (await redis.monitor()).disconnect(),
  stats: async (redis) => redis.stats(),
  purgeCalls: (_, helpers) => helpers.purgeCalls(),
  updateCallStatus: async (_, helpers) => {
    const call = { accountSid: 'a', callId: 'i', callSid: 's', callStatus: 'trying', sipStatus: 100 };
    assert.equal(await helpers.updateCallStatus(call, 'x'), true);
  },
  quit: (redis) => redis.quit()
};

test('a running app keeps working when the package is replaced on disk', async (t) => {
  const server = await startRedis();
  t.after(() => server.stop());
  const folder = temporaryFolder('replaced-');
  const installed = path.join(folder, 'installed');
  await unpack(await packRoot(folder), installed);
  fs.copyFileSync(path.join(__dirname, '../..', binaryName()), path.join(installed, binaryName()));
  const helpers = require(installed)({ host: server.host, port: server.port });
  await helpers.client.ping();
  fs.rmSync(installed, { recursive: true });
  for (const [name, use] of Object.entries(FIRST_TIMES)) {
    await assert.doesNotReject(async () => use(helpers.client, helpers), name);
  }
});
