// test: quick
'use strict';

// A write after `select()` goes to the selected database, or it fails.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { describe, it } = require('node:test');
const { startRedis } = require('../../scripts/servers/redis-server');
const { nextEvent } = require('../support/next-event');
const { clientFor } = require('../support/fixtures');

/** Starts a server and a client that has selected database 3. */
async function chosen(t, options) {
  const redis = await startRedis({ users: ['user app on nopass ~* &* +@all'] });
  const login = { username: 'app', password: 'any' };
  const { client } = clientFor(t, { host: redis.host, port: redis.port, ...login, ...options });
  t.after(() => redis.stop());
  await client.select(3);
  await client.set('before', '1');
  return { redis, client };
}

describe('a database chosen with select()', () => {
  it('is not replaced by another one if the ACL later denies SELECT', async (t) => {
    const { redis, client } = await chosen(t);
    await redis.cli('ACL', 'SETUSER', 'app', '-select');
    const told = nextEvent(client, 'error');
    client.disconnect(true);
    await assert.rejects(client.set('probe', '1'), { code: 'ERR_REDIS_AUTH' });
    const error = await told;
    assert.equal(error.code, 'ERR_REDIS_AUTH');
    assert.match(error.message, /SELECT 3: NOPERM .*allow the user SELECT/);
    await Promise.all([nextEvent(client, 'ready'), redis.cli('ACL', 'SETUSER', 'app', '+select')]);
    assert.equal(await client.set('probe', '2'), 'OK');
    assert.match(String(await redis.cli('INFO', 'keyspace')), /^# Keyspace\r\ndb3:keys=2,[^\n]*\n$/);
  });

  it('is not replaced by another one if the server no longer has it', async (t) => {
    const { redis, client } = await chosen(t, { commandDeadline: 1_500 });
    fs.appendFileSync(redis.config, 'databases 2\n');
    await redis.restart();
    await assert.rejects(client.set('probe', '1'), /SELECT 3: ERR DB index is out of range/);
    assert.equal(await redis.cli('DBSIZE'), 0);
  });

  it('does not turn off retryStrategy when the client is opened again', async (t) => {
    const { redis, client } = await chosen(t, { retryStrategy: () => null });
    await Promise.all([nextEvent(client, 'end'), client.disconnect()]);
    await client.connect();

    const events = ['end', 'reconnecting'].map((name) => nextEvent(client, name).then(() => name));
    await redis.stop();
    assert.equal(await Promise.race(events), 'end');
  });

  it('is selected again after a reconnect, including database 0', async (t) => {
    const { redis, client } = await chosen(t, { db: 5 });
    const current = async () => /db=(\d+)/.exec(await client.client('INFO'))?.[1];
    for (const database of ['3', '0', '5']) {
      await client.select(database);
      client.disconnect(true);
      assert.equal(await current(), database);
    }
    assert.equal(await redis.cli('EXISTS', 'before'), 0);
  });
});
