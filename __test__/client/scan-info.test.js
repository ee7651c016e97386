'use strict';

// The first scan of a connection sends INFO to identify the server process. The application must not notice that.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { clientFor, redisFor } = require('../support/fixtures');

for (const lazyConnect of [false, true])
  it(`a scan keeps its denied INFO from reconnectOnError, with lazyConnect: ${lazyConnect}`, async (t) => {
    const server = await redisFor(t, { users: ['user app on nopass ~* +@all -info'] });
    await server.cli('MSET', ...Array.from({ length: 200 }, (_, n) => [n, n]).flat());
    const seen = [];
    const { client } = clientFor(t, {
      host: server.host,
      port: server.port,
      username: 'app',
      password: 'any',
      lazyConnect,
      reconnectOnError: ({ code }) => seen.push(code) < 5
    });

    const pages = await client.scanStream().toArray();
    assert.deepEqual(seen, []);
    assert.equal(pages.flat().length, 200);
  });
