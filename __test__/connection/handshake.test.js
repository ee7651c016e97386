'use strict';

const assert = require('node:assert/strict');
const path = require('node:path');
const { after, afterEach, before, describe, it } = require('node:test');
const { ConnectionError } = require('../..');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientGroup } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');

const PASSWORD = 'se:c/r@t%20é';

describe('a client connects and authenticates', () => {
  const unixSocket = path.join(temporaryFolder('client-access-'), 'redis.sock');
  let server;
  const { create, disconnectAll } = clientGroup();
  const access = (options) => create({ host: server.host, port: server.port, ...options });

  before(async () => {
    server = await startRedis({
      password: PASSWORD,
      unixSocket,
      users: [`user app on >${PASSWORD} ~* +@all`]
    });
  });
  afterEach(disconnectAll);
  after(() => server.stop());

  const encoded = encodeURIComponent(PASSWORD);
  const ADDRESSES = {
    'options with such a port': () => [{ host: '127.0.0.1', port: String(server.port), password: PASSWORD }],
    'a socket path': () => [unixSocket, { password: PASSWORD }],
    'options with a path': () => [{ path: unixSocket, password: PASSWORD }],
    'a URL with a path': () => [`unix://${unixSocket}`, { password: PASSWORD }],
    'a URL': () => [`redis://:${encoded}@127.0.0.1:${server.port}`],
    'a URL with user, database and options': () => [
      `redis://app:${encoded}@127.0.0.1:${server.port}/0?connectionName=u`
    ],
    'a URL and options': () => [`redis://127.0.0.1:${server.port}`, { password: PASSWORD }],
    'options with a URL': () => [{ url: `redis://:${encoded}@127.0.0.1:${server.port}` }],
    'an IPv4 address by family': () => [
      { host: 'localhost', family: 4, port: server.port, password: PASSWORD }
    ]
  };
  for (const [title, args] of Object.entries(ADDRESSES)) {
    it(`by ${title}`, async () => assert.equal(await create(...args()).ping(), 'PONG'));
  }

  for (const prefix of ['unix:', 'socket:', 'socket://', 'redis+unix://', 'redis+socket://']) {
    it(`by a socket path after ${prefix}`, async () => {
      const client = create(`${prefix}${unixSocket}?db=2`, { password: PASSWORD, lazyConnect: true });
      assert.equal(client.options.path, unixSocket);
      assert.match(await client.client('INFO'), / db=2 /);
    });
  }

  it('by a host that is named like the scheme of a socket', () => {
    const { options } = create('socket:6380/2', { lazyConnect: true });
    assert.deepEqual([options.host, options.port, options.db], ['socket', 6380, 2]);
  });

  const REFUSED = {
    'a wrong password': { password: 'CANARY' },
    'a wrong password of a user': { username: 'app', password: 'CANARY' },
    'an unknown user': { username: 'nobody', password: 'CANARY' },
    'no password': {}
  };
  for (const [title, credentials] of Object.entries(REFUSED)) {
    it(`${title} is rejected quickly, with an error event`, async () => {
      const client = access(credentials);
      const told = nextEvent(client, 'error');
      const start = performance.now();
      const error = await client.get('k').catch((e) => e);
      assert.ok(performance.now() - start < 2000);
      assert.deepEqual([error.name, error.code, error.executed], ['CommandError', 'ERR_REDIS_AUTH', 'no']);
      const event = await told;
      assert.ok(event instanceof ConnectionError);
      assert.equal(event.code, 'ERR_REDIS_AUTH');
      assert.match(event.message, /WRONGPASS|NOAUTH/);
      assert.doesNotMatch(error.message + event.message, /CANARY/);
      // So is what comes later: the server was asked in the meantime and said no.
      await assert.rejects(client.set('k', 'v'), { code: 'ERR_REDIS_AUTH' });
    });
  }

  it('a rejected client connects once the server accepts its password', async () => {
    const own = await startRedis({ password: 'old' });
    const client = create({ host: own.host, port: own.port, password: 'new' });
    await assert.rejects(client.ping(), { code: 'ERR_REDIS_AUTH' });
    const ready = nextEvent(client, 'ready');
    await own.cli('CONFIG', 'SET', 'requirepass', 'new');
    await ready;
    assert.equal(await client.ping(), 'PONG');
    await own.stop();
  });

  it('a missing Unix socket is reported like a closed port', async () => {
    const client = create({ path: `${unixSocket}.missing`, commandTimeout: 100 });
    const told = nextEvent(client, 'error');
    await assert.rejects(client.ping(), { code: 'ERR_REDIS_DEADLINE' });
    assert.match((await told).message, /redis\.sock\.missing/);
  });
});
