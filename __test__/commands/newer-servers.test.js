// test: download:servers
'use strict';

// Features that the default server of the tests, Redis 7.0, does not have.

const assert = require('node:assert/strict');
const { after, before, describe, it } = require('node:test');
const { Redis } = require('../..');
const { condaServer } = require('../../scripts/servers/conda-forge');
const { startRedis } = require('../../scripts/servers/redis-server');

describe('on Redis 8.8', async () => {
  const binary = await condaServer('redis-8.8').catch((error) => error);
  const skip = binary instanceof Error && `needs Redis 8.8: ${binary.message}`;
  let server;
  before(async () => {
    if (!skip) server = await startRedis({ binary });
  });
  after(() => server?.stop());

  function open(t, options) {
    const client = new Redis({ host: server.host, port: server.port, ...options });
    t.after(() => client.disconnect());
    return client;
  }

  it('the client reports its library name, unless that is disabled', { skip }, async (t) => {
    const tagged = open(t, { clientInfoTag: 'billing' });
    assert.match(await tagged.client('info'), / lib-name=jambonz-redis-native\(billing\) lib-ver=\d/);
    assert.match(await open(t, { disableClientInfo: true }).client('info'), / lib-name= /);
  });

  it('hscanStream() supports noValues', { skip }, async (t) => {
    const client = open(t);
    await client.hset('h', { a: 1 });
    assert.deepEqual((await client.hscanStream('h', { noValues: true }).toArray()).flat(), ['a']);
  });
});
