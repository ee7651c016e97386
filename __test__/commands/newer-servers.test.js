// test: download:servers
'use strict';

// Features that the default server of the tests, Redis 7.0, does not have.

const assert = require('node:assert/strict');
const { after, before, describe, it } = require('node:test');
const { Redis } = require('../..');
const { startRedis } = require('../../scripts/servers/redis-server');
const { namedServer } = require('../support/named-server');

describe('on Redis 8.8', async () => {
  const { binary, skip } = await namedServer('redis-8.8');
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
