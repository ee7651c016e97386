'use strict';

// Authentication, including passwords that change while a client runs.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { after, afterEach, before, beforeEach, describe, it } = require('node:test');
const { optionsFromEnvironment } = require('../../lib/options/environment');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientFor, clientGroup, sentinelsFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const QUICK = { reconnectDelay: 20, reconnectDelayMax: 20 };
const { create, disconnectAll } = clientGroup();
afterEach(disconnectAll);

describe('a client connects although the server rejects optional commands:', () => {
  let server;
  before(async () => {
    const users = [
      'user narrow on >pw ~* &* +@read +@write',
      'user limited on >pw ~k +get +set +ping',
      'user harmless on >pw ~* &* +@all -@dangerous',
      'user nameless on >pw ~* &* +@all -client -ping -role -info'
    ];
    server = await startRedis({ users });
  });
  after(() => server.stop());
  const access = (/** @type {any} */ options) => create({ host: server.host, port: server.port, ...options });

  for (const connectionName of ['my app', 'büro', 'line\nbreak']) {
    it(`the name ${JSON.stringify(connectionName)}`, async () => {
      assert.equal(await access({ connectionName }).set('k', 'v'), 'OK');
    });
  }
  for (const username of ['narrow', 'limited', 'harmless', 'nameless']) {
    it(`the ACL of ${username}`, async () => {
      const client = access({ username, password: 'pw', connectionName: 'app', db: 0 });
      assert.equal(await client.set('k', 'v'), 'OK');
      assert.equal(await client.get('k'), 'v');
    });
  }

  it('a server that cannot save, and refuses PING for it, answers reads', async () => {
    // A folder is in the place of the file.
    fs.mkdirSync(path.join(server.dir, 'dump.rdb'));
    await server.cli('CONFIG', 'SET', 'save', '3600 1');
    await server.cli('SET', 'k', 'saved');
    await server.cli('BGSAVE');
    await pollUntil(async () => (await server.cli('INFO', 'persistence')).includes('last_bgsave_status:err'));
    const client = access({});
    assert.equal(await client.get('k'), 'saved');
    await assert.rejects(client.set('k', 'v'), { code: 'MISCONF' });
  });
});

describe('a password that changes', () => {
  let server;
  before(async () => {
    server = await startRedis({ password: 'old' });
  });
  after(() => server.stop());
  const access = (/** @type {any} */ options) =>
    create({ host: server.host, port: server.port, password: 'old', ...QUICK, ...options });

  /** Makes `password` the only one, and ends the connections that know another one. */
  async function change(/** @type {string} */ password) {
    await server.cli('CONFIG', 'SET', 'requirepass', password);
    await server.cli('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes');
    await server.cli('CLIENT', 'KILL', 'TYPE', 'pubsub');
  }
  beforeEach(() => change('old'));

  it('in client.options is used by every kind of connection', async () => {
    const client = access();
    const heard = [];
    // A connection that waits for the next one that blocks.
    assert.equal(await client.blpop('nothing', 0.01), null);
    client.on('message', (_, text) => heard.push(text));
    await client.subscribe('news');
    assert.equal(client.mode, 'subscriber');
    client.options.password = 'new';
    await change('new');
    const other = access({ password: 'new' });
    while ((await other.publish('news', 'hello')) === 0);
    await pollUntil(() => heard.length > 0);
    assert.deepEqual(heard, ['hello']);
    await client.unsubscribe('news');
    assert.equal(await client.blpop('nothing', 0.01), null);
    assert.equal(client.duplicate({ lazyConnect: true }).options.password, 'new');
  });

  it('is fetched again from an async password function', async () => {
    let current = 'old';
    const calls = [];
    const password = async () => {
      calls.push(current);
      await new Promise((resolve) => setTimeout(resolve, 50));
      return current;
    };
    const client = access({ password });
    assert.equal(await client.ping(), 'PONG');
    current = 'newer';
    await change('newer');
    assert.equal(await client.get('k'), null);
    assert.equal(await client.blpop('nothing', 0.01), null);
    assert.deepEqual([calls[0], calls.at(-1)], ['old', 'newer']);
  });

  it('is fetched again after its function has never returned', async () => {
    let calls = 0;
    const password = () => (++calls === 1 ? new Promise(() => undefined) : 'old');
    const client = access({ password, connectTimeout: 100 });
    client.on('error', () => undefined);
    assert.equal(await client.ping(), 'PONG');
  });

  it('stays in use when its function fails, which causes an error event', async () => {
    let works = true;
    const password = () => {
      if (works) return 'old';
      throw new Error('the vault is closed');
    };
    const client = access({ password });
    await client.ping();
    works = false;
    const told = nextEvent(client, 'error');
    client.disconnect(true);
    assert.equal(await client.ping(), 'PONG');
    assert.match((await told).message, /option password: the password function failed: the vault is closed/);
  });

  it('is read again from the password file', async () => {
    const file = path.join(temporaryFolder('login-'), 'password');
    fs.writeFileSync(file, 'old\n');
    const env = { JAMBONES_REDIS_HOST: server.host, JAMBONES_REDIS_PORT: String(server.port) };
    const client = create({
      ...optionsFromEnvironment({ ...env, JAMBONES_REDIS_PASSWORD_FILE: file }),
      ...QUICK
    });
    assert.equal(await client.ping(), 'PONG');
    fs.writeFileSync(file, 'from-a-file\r\n');
    await change('from-a-file');
    assert.equal(await client.get('k'), null);
  });

  it('by auth() is used from then on', async () => {
    const client = access();
    await client.ping();
    await server.cli('CONFIG', 'SET', 'requirepass', 'newest');
    await assert.rejects(client.auth('wrong'), { name: 'ReplyError', code: 'WRONGPASS' });
    assert.equal(await client.auth('newest'), 'OK');
    assert.equal(await client.auth('default', 'newest'), 'OK');
    await change('newest');
    assert.equal(await client.get('k'), null);
    assert.equal(await client.blpop('nothing', 0.01), null);
  });
});

it('a changed Sentinel password is used by new connections', async (t) => {
  const deployment = await sentinelsFor(t, { sentinelPassword: 'old', replicas: 0 });
  // Both hear the same connections until one of them knows better.
  await clientFor(t, deployment, QUICK).client.ping();
  const { client } = clientFor(t, deployment, QUICK);
  await client.ping();
  client.options.sentinelPassword = 'new';
  for (const sentinel of deployment.sentinels) {
    await sentinel.cli('ACL', 'SETUSER', 'default', 'resetpass', '>new');
    await sentinel.cli('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes');
    await sentinel.cli('CLIENT', 'KILL', 'TYPE', 'pubsub');
  }
  // Those that lead to Sentinels already, and those of a connection beside the shared one.
  await pollUntil(async () => client.health().sentinels.every(({ reachable }) => reachable));
  assert.equal(await client.blpop('nothing', 0.01), null);
});

describe('the error for a rejected password names a likely mistake', () => {
  let server;
  before(async () => {
    server = await startRedis({ password: 'hush' });
  });
  after(() => server.stop());

  const FORMS = {
    wrong: /see JAMBONES_REDIS_PASSWORD/,
    '': /JAMBONES_REDIS_PASSWORD is not set/,
    'hush\r\n': /JAMBONES_REDIS_PASSWORD ends in a line break/,
    'hush ': /JAMBONES_REDIS_PASSWORD ends in whitespace/,
    '"hush"': /JAMBONES_REDIS_PASSWORD is enclosed in quotation marks/,
    '\uFEFFhush': /JAMBONES_REDIS_PASSWORD begins with/,
    'hush # of the test system': /a comment was sent/
  };
  for (const [password, expected] of Object.entries(FORMS)) {
    it(JSON.stringify(password), async () => {
      const env = { JAMBONES_REDIS_HOST: server.host, JAMBONES_REDIS_PORT: String(server.port) };
      const client = create(optionsFromEnvironment({ ...env, JAMBONES_REDIS_PASSWORD: password }));
      const error = await client.get('k').catch((/** @type {any} */ e) => e);
      assert.equal(error.code, 'ERR_REDIS_AUTH');
      assert.match(error.message, expected);
      assert.doesNotMatch(error.message, /hush/);
    });
  }
});
