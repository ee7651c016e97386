'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { redisFor } = require('../support/fixtures');
const { ours, rdh } = require('../support/implementations');
const { REFUSALS } = require('../support/write-refusals');

it('at maxmemory, createHash with an expiry succeeds, and that of realtimedb-helpers rejects', async (t) => {
  const server = await redisFor(t);
  const [helpers, original] = [ours, rdh].map((create) => create({ host: server.host, port: server.port }));
  for (const { client } of [helpers, original]) t.after(() => client.disconnect());
  await REFUSALS.OOM(server);

  await assert.rejects(original.createHash('conference', { host: 'a' }, 60), /EXECABORT/);
  assert.equal(await helpers.createHash('conference', { host: 'b' }, 60), true);
  assert.equal(await server.cli('HGET', 'conference', 'host'), 'b');

  await assert.rejects(helpers.createHash('without-expiry', { host: 'b' }), { code: 'OOM' });
});
