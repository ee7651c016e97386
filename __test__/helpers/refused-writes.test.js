'use strict';

// A helper that reads must work while the server refuses writes.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { it } = require('node:test');
const { freePort } = require('../../scripts/servers/free-ports');
const { startRedis } = require('../../scripts/servers/redis-server');
const { ours, rdh } = require('../support/implementations');
const { pollUntil } = require('../support/poll-until');

const CALL_COUNT = 1200;

/** Each function makes the server refuse writes with this error. */
const REFUSALS = {
  OOM: (server) => server.cli('CONFIG', 'SET', 'maxmemory', '1'),
  async MISCONF(server) {
    fs.mkdirSync(path.join(server.dir, 'dump.rdb', 'inside'), { recursive: true });
    await server.cli('BGSAVE');
    await pollUntil(async () => (await server.cli('INFO')).includes('rdb_last_bgsave_status:err'));
  },
  READONLY: async (server) => server.cli('REPLICAOF', '127.0.0.1', String(await freePort()))
};

const READS = [
  ['retrieveCall', 'a', '1'],
  ['getCallCount', 'a'],
  ['retrieveKey', 'incalls:account:a'],
  ['retrieveHash', 'call:a:1'],
  ['retrieveSet', 'conf:a:c'],
  ['isMemberOfSet', 'conf:a:c', 'x'],
  ['listConferences', 'a'],
  ['lengthOfList', 'queue:a:q'],
  ['getListPosition', 'queue:a:q', 'x'],
  ['listQueues', 'a'],
  ['sortedSetLength', 'queue:b:q'],
  ['sortedSetPositionByPattern', 'queue:b:q', '*'],
  ['listSortedSets', 'b']
];

/** Stores data for every read. Every tenth call and one gateway have expired. */
function seed(client) {
  const pipeline = client.pipeline();
  for (let i = 0; i < CALL_COUNT; i++) {
    pipeline.zadd('active-call-sids', i, `call:a:${i}`);
    if (i % 10 !== 0) pipeline.hset(`call:a:${i}`, { callSid: i, direction: 'inbound' });
  }
  return pipeline
    .set('incalls:account:a', 1)
    .sadd('conf:a:c', 'x')
    .rpush('queue:a:q', 'x')
    .zadd('queue:b:q', 1, 'x')
    .hset('eph-gw-ip:10.0.0.1', { expired: 1, active: 2 ** 40 })
    .exec();
}

for (const [code, refuseWrites] of Object.entries(REFUSALS)) {
  it(`helpers that read return all data under ${code}`, async (t) => {
    const server = await startRedis({ args: ['save 3600 1'] });
    const [helpers, original] = [ours, rdh].map((create) => create({ host: server.host, port: server.port }));
    t.after(() => {
      for (const { client } of [helpers, original]) client.disconnect();
      return server.stop();
    });
    await seed(original.client);
    await refuseWrites(server);
    await assert.rejects(original.client.set('k', 'v'), new RegExp(code));
    for (const query of ['a', '[a]', { accountSid: 'a', direction: 'inbound' }])
      assert.equal((await helpers.listCalls(query)).length, 0.9 * CALL_COUNT);
    assert.deepEqual(await helpers.queryEphemeralGateways('10.0.0.1'), ['active']);
    for (const [name, ...args] of READS) {
      const expected = await original[name](...args);
      assert.notEqual(expected, undefined, name);
      assert.deepEqual(await helpers[name](...args), expected, name);
    }
  });
}

// Another process may have registered the gateway again by the time that the server accepts writes.
it('the removal of an expired gateway is not sent long after the query', async (t) => {
  const server = await startRedis();
  const { client, queryEphemeralGateways } = ours({ host: server.host, port: server.port });
  t.after(() => {
    client.disconnect();
    return server.stop();
  });
  await client.hset('eph-gw-ip:10.0.0.1', 'expired', 1);
  await server.cli('CONFIG', 'SET', 'min-replicas-to-write', 1);
  assert.deepEqual(await queryEphemeralGateways('10.0.0.1'), []);
  await assert.rejects(client.withOptions({ deadline: 1000 }).set('k', 'v'));
  await server.cli('CONFIG', 'SET', 'min-replicas-to-write', 0);
  await client.set('k', 'v');
  assert.equal(await client.hlen('eph-gw-ip:10.0.0.1'), 1);
});
