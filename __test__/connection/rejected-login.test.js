// test: download:servers
'use strict';

// Redis 7.2 to 8.8 omit the error of a rejected AUTH while their output buffer holds an earlier reply or a message.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { clientFor, redisFor } = require('../support/fixtures');
const { namedServer } = require('../support/named-server');
const { pollUntil } = require('../support/poll-until');

const USERS = ['user app on >right ~* &* +@all', 'user modest on >right ~* +get +mset'];
const KEYS = Array.from({ length: 50 }, (_, i) => `key-${i}`);
const REJECTIONS = 30;

describe('a rejected login on Redis 8.8', async () => {
  const { binary, skip } = await namedServer('redis-8.8');

  /** Starts a server on which each key has its name as its value. Returns a function that creates clients. */
  async function setUp(t) {
    const server = await redisFor(t, { binary, users: USERS });
    await server.cli('MSET', ...KEYS.flatMap((key) => [key, key]));
    const login = { host: server.host, port: server.port, username: 'app', password: 'right' };
    return (options) => clientFor(t, login, { commandTimeout: 20_000, ...options }).client;
  }

  /** `whileRejected` repeats a load, while each poll of the password function gets a new wrong password. */
  function changingPassword() {
    let [isWrong, count] = [false, 0];
    // The client warns only about its newest password, so the last one stays.
    const password = () => (isWrong ? `wrong-${Math.min(count++, REJECTIONS)}` : 'right');
    return {
      options: { password, passwordRefreshInterval: 10 },
      async whileRejected(load) {
        isWrong = true;
        const loop = async () => {
          while (count < REJECTIONS) await load();
        };
        await Promise.all([loop(), loop(), loop()]);
      }
    };
  }

  for (const options of [{ protocol: 2 }, { protocol: 3 }, { username: 'modest' }]) {
    it(`fails only auth(), with ${JSON.stringify(options)}`, { skip }, async (t) => {
      const client = (await setUp(t))(options);

      // The first calls wait for the connection, and the second ones find it open.
      for (let round = 0; round < 2; round++) {
        const calls = [client.get('key-0'), client.auth('app', 'wrong'), client.get('key-1')];
        const results = await Promise.all(calls.map((call) => call.catch(({ code }) => code)));
        assert.deepEqual(results, ['key-0', 'WRONGPASS', 'key-1']);
      }
    });
  }

  it('of a password function gives no read the value of another key', { skip }, async (t) => {
    const { options, whileRejected } = changingPassword();
    const open = await setUp(t);
    const [client, other] = [open(options), open()];
    const warnings = new Set();
    await client.on('warning', ({ code }) => warnings.add(code)).ping();

    await whileRejected(async () => {
      // A slow command makes the server read the login together with other commands.
      const slow = other.eval('for i = 1, 1e6 do end', 0);
      assert.deepEqual(await Promise.all(KEYS.map((key) => client.get(key))), KEYS);
      await slow;
    });
    await pollUntil(() => warnings.has('REDIS_REAUTH_FAILED'));
  });

  for (const protocol of [2, 3]) {
    it(`costs a RESP${protocol} subscriber no message`, { skip }, async (t) => {
      const { options, whileRejected } = changingPassword();
      const open = await setUp(t);
      const [subscriber, publisher] = [open({ ...options, protocol }), open()];
      const received = [];
      await subscriber.on('message', (_, text) => received.push(Number(text))).subscribe('news');

      let sent = 0;
      await whileRejected(() => Promise.all(KEYS.map(() => publisher.publish('news', sent++))));
      assert.equal(await subscriber.subscribe('sports'), 2);
      await pollUntil(() => received.at(-1) === sent - 1);
      assert.equal(received.length, sent);
    });
  }
});

it('a login causes no error on Redis 7.0, which omits no reply', async (t) => {
  const { binary, skip } = await namedServer('redis-7.0');
  if (skip) return t.skip(skip);
  const { host, port } = await redisFor(t, { binary, password: 'right' });
  const { client } = clientFor(t, { host, port, password: 'right' });

  const before = await client.info('errorstats');
  await client.auth('right');
  assert.equal(await client.info('errorstats'), before);
});
