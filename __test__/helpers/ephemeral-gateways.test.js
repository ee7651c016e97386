'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const createHelpers = require('../..');
const { redisFor } = require('../support/fixtures');

it('a gateway that expires while its query waits for Redis is not returned', async (t) => {
  const { host, port } = await redisFor(t);
  const { client, createEphemeralGateway, queryEphemeralGateways } = createHelpers({ host, port });
  t.after(() => client.disconnect());
  await createEphemeralGateway('10.0.0.1', 'short', 60);
  await createEphemeralGateway('10.0.0.1', 'long', 600);

  const carriers = queryEphemeralGateways('10.0.0.1');
  const later = Date.now() + 120_000;
  t.mock.method(Date, 'now', () => later);
  assert.deepEqual(await carriers, ['long']);
});
