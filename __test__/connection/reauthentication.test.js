'use strict';

// Open connections authenticate again when a password function or file yields a new password.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { afterEach, it } = require('node:test');
const { optionsFromEnvironment } = require('../../lib/options/environment');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { TOOLS_USER } = require('../../scripts/servers/server-config');
const { clientGroup } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const { create, disconnectAll, keep } = clientGroup();
afterEach(disconnectAll);

/** A server whose user `app` has tokens, and a client whose password function returns the current one. */
async function setUp(t, options, args = []) {
  const server = await startRedis({ users: ['user app on >token-0 ~* &* +@all'], args });
  t.after(() => server.stop());
  const tokens = { current: 'token-0', calls: 0 };
  const password = async () => {
    tokens.calls++;
    return tokens.current;
  };
  const address = { host: server.host, port: server.port };
  const client = create({ ...address, username: 'app', password, passwordRefreshInterval: 20, ...options });
  const problems = [];
  for (const event of ['error', 'warning', 'reconnecting']) client.on(event, (it) => problems.push(it));
  // Unlike `server.cli`, this logs in only once.
  const admin = create({ ...address, ...TOOLS_USER });
  /** The number of successful logins. */
  const logins = async () => {
    const stats = /cmdstat_auth:calls=(\d+).*failed_calls=(\d+)/.exec(
      await admin.call('INFO', 'commandstats')
    );
    return stats[1] - stats[2];
  };
  /** Issues a token, and waits until this many connections have logged in with it. */
  const rotate = async (token, connections = 1) => {
    const before = await logins();
    await admin.call('ACL', 'SETUSER', 'app', 'resetpass', `>${token}`);
    tokens.current = token;
    await pollUntil(async () => (await logins()) === before + connections);
  };
  await Promise.all([admin.ping(), client.ping()]);
  return { server, admin, address, client, tokens, problems, logins, rotate };
}

it('authenticates a busy connection again without failing a command', async (t) => {
  const { client, problems, rotate } = await setUp(t);
  let [sent, isDone] = [0, false];
  const load = (async () => {
    while (!isDone) assert.equal(await client.incr('n'), ++sent);
  })();
  for (const n of [1, 2, 3]) await rotate(`token-${n}`);
  isDone = true;
  await load;
  assert.deepEqual(problems, []);
});

it('sends no AUTH while the password stays the same, and polls only while the client is open', async (t) => {
  const { client, tokens, logins, address, rotate } = await setUp(t);
  const before = await logins();
  await pollUntil(() => tokens.calls > 6);
  assert.equal(await logins(), before);
  client.disconnect();
  await nextEvent(client, 'end');
  const { calls } = tokens;
  await create(address).blpop('wait', 0.1);
  assert.equal(tokens.calls, calls);

  await client.connect();
  await rotate('token-1');
});

it('sends no AUTH for a plain password that replaces the function, which is for the next connection', async (t) => {
  const { admin, client, logins } = await setUp(t);
  await admin.call('ACL', 'SETUSER', 'app', '>plain');
  const before = await logins();
  client.options.password = 'plain';
  // This lasts ten poll intervals.
  await admin.blpop('wait', 0.2);
  await client.ping();
  assert.equal(await logins(), before);
});

for (const protocol of [2, 3]) {
  it(`authenticates a RESP${protocol} subscriber again without losing a message`, async (t) => {
    const { client, address, problems, rotate } = await setUp(t, { protocol });
    const received = [];
    client.on('message', (_, text) => received.push(Number(text)));
    await client.subscribe('news', 'other');
    await client.psubscribe('call:*');
    const publisher = create(address);
    let [sent, isDone] = [0, false];
    const load = (async () => {
      while (!isDone) assert.equal(await publisher.publish('news', sent++), 1);
    })();
    for (const n of [1, 2, 3]) await rotate(`token-${n}`);
    isDone = true;
    await load;
    await pollUntil(() => received.length === sent);
    assert.ok(received.every((value, index) => value === index));
    assert.equal(await publisher.publish('call:1', 'x'), 1);
    assert.deepEqual(problems, []);
  });
}

it('authenticates a subscriber again whose server has rejected RESP3', async (t) => {
  const { admin, client, tokens } = await setUp(t, { protocol: 3 }, ['rename-command HELLO ""']);
  const warnings = [];
  client.on('warning', ({ code }) => warnings.push(code));
  await client.subscribe('news');
  const subscriptions = async () =>
    (await admin.call('INFO', 'commandstats')).includes('cmdstat_subscribe:calls=2');
  await admin.call('ACL', 'SETUSER', 'app', 'resetpass', '>token-1');
  tokens.current = 'token-1';
  await pollUntil(async () => warnings.length > 0 || (await subscriptions()));
  assert.equal(await client.ping(), 'PONG');
  assert.deepEqual(warnings, []);
  assert.equal(await admin.publish('news', 'x'), 1);
});

it('authenticates the connection of a blocking command when that command returns', async (t) => {
  const { admin, client, problems, logins, rotate } = await setUp(t);
  const popped = client.blpop('jobs', 0);
  await client.ping();
  await pollUntil(async () => (await admin.call('INFO', 'clients')).includes('blocked_clients:1'));
  await rotate('token-1');
  const before = await logins();
  await admin.call('RPUSH', 'jobs', 'a');
  assert.deepEqual(await popped, ['jobs', 'a']);
  await pollUntil(async () => (await logins()) === before + 1);
  assert.deepEqual(problems, []);
});

for (const isCut of [true, false]) {
  it(`does not warn about a token that was withdrawn during BLPOP${isCut ? ', nor send it again' : ''}`, async (t) => {
    const { admin, client, tokens, problems } = await setUp(t);
    const popped = client.blpop('jobs', 0);
    for (const token of ['token-1', 'token-2']) {
      await admin.call('ACL', 'SETUSER', 'app', 'resetpass', `>${token}`);
      const { calls } = Object.assign(tokens, { current: token });
      await pollUntil(() => tokens.calls > calls + 1);
    }
    if (isCut) await Promise.all([nextEvent(client, 'ready'), admin.call('CLIENT', 'KILL', 'USER', 'app')]);
    await admin.call('RPUSH', 'jobs', 'a');
    assert.deepEqual(await popped, ['jobs', 'a']);
    await client.ping();
    await client.ping();
    assert.deepEqual(
      problems.filter((it) => it?.code),
      []
    );
    if (isCut) assert.deepEqual(await admin.call('ACL', 'LOG'), []);
  });
}

it('warns that a RESP2 subscriber with many channels may have missed messages', async (t) => {
  const { client, problems, rotate } = await setUp(t);
  await client.subscribe(...Array.from({ length: 300 }, (_, n) => `call:${n}`));
  await rotate('token-1');
  assert.deepEqual(
    problems.map(({ code }) => code),
    ['REDIS_MESSAGES_MISSED']
  );
});

it('reconnects with the last token while the password function hangs', async (t) => {
  const { admin, client, tokens, problems } = await setUp(t, { connectTimeout: 2000 });
  tokens.current = new Promise(() => undefined);
  await Promise.all([nextEvent(client, 'ready'), admin.call('CLIENT', 'KILL', 'USER', 'app')]);
  assert.equal(await client.ping(), 'PONG');
  const errors = problems.filter((it) => it instanceof Error).map(({ message }) => message);
  assert.deepEqual(errors, [
    'option password: the password function does not return, so its last result is used'
  ]);
});

it('names the password function if its first call hangs', async (t) => {
  const { address } = await setUp(t);
  const password = () => new Promise(() => undefined);
  const clients = Array.from({ length: 20 }, () => create({ ...address, password, connectTimeout: 1000 }));
  const errors = await Promise.all(clients.map((client) => nextEvent(client, 'error')));
  for (const { message } of errors) assert.match(message, /the password function timed out/);
});

it('sends a rejected password at growing intervals', async (t) => {
  const { admin, tokens } = await setUp(t);
  const { calls } = Object.assign(tokens, { current: 'token-wrong' });
  const start = performance.now();
  await pollUntil(() => tokens.calls > calls + 30);
  const [, failures] = /cmdstat_auth:.*failed_calls=(\d+)/.exec(await admin.call('INFO', 'commandstats'));
  const limit = Math.log2((performance.now() - start) / 20) + 2;
  assert.ok(failures > 1 && failures <= limit, `${failures} rejections`);
});

it('warns once about a rejected password, keeps working, and retries', async (t) => {
  const { client, tokens, problems, rotate } = await setUp(t);
  tokens.current = 'token-early';
  await nextEvent(client, 'warning');
  const { calls } = tokens;
  await pollUntil(() => tokens.calls > calls + 3);
  assert.equal(await client.set('k', 'v'), 'OK');
  await rotate('token-early');
  assert.deepEqual(
    problems.map(({ code }) => code),
    ['REDIS_REAUTH_FAILED']
  );
  assert.match(problems[0].message, /WRONGPASS/);
  assert.doesNotMatch(problems[0].message, /token-early/);
});

it('reports a password function that keeps failing once', async (t) => {
  const { client, problems } = await setUp(t);
  let calls = 0;
  client.options.password = () => {
    calls++;
    throw new Error('the vault is closed');
  };
  await pollUntil(() => calls > 3);
  assert.equal(await client.ping(), 'PONG');
  assert.equal(problems.length, 1);
});

it('notices a new password file', async (t) => {
  const { server, admin, logins } = await setUp(t);
  const file = path.join(temporaryFolder('token-'), 'token');
  fs.writeFileSync(file, 'token-0\n');
  const env = { JAMBONES_REDIS_HOST: `${server.host}:${server.port}`, JAMBONES_REDIS_USERNAME: 'app' };
  const client = create(optionsFromEnvironment({ ...env, JAMBONES_REDIS_PASSWORD_FILE: file }));
  await client.ping();
  await admin.call('ACL', 'SETUSER', 'app', '>token-1');
  const before = await logins();
  fs.writeFileSync(file, 'token-1\n');
  await pollUntil(async () => (await logins()) === before + 1);
  assert.equal(client.stats().connections.made, 1);
});

it('polls a password file as often in a duplicate as in the original', async (t) => {
  const { server, admin, logins } = await setUp(t);
  const file = path.join(temporaryFolder('token-'), 'token');
  fs.writeFileSync(file, 'token-0\n');
  const env = { JAMBONES_REDIS_HOST: `${server.host}:${server.port}`, JAMBONES_REDIS_USERNAME: 'app' };
  const original = create(optionsFromEnvironment({ ...env, JAMBONES_REDIS_PASSWORD_FILE: file }));
  let seconds = 0;
  const countSecond = () => {
    seconds++;
    return 'token-0';
  };
  const clock = keep(original.duplicate({ password: countSecond, passwordRefreshInterval: 1000 }));
  const copy = keep(original.duplicate());
  await Promise.all([original.quit(), clock.ping(), copy.ping()]);
  await admin.call('ACL', 'SETUSER', 'app', '>token-1');
  const before = await logins();
  fs.writeFileSync(file, 'token-1\n');
  await pollUntil(async () => (await logins()) > before || seconds > 5);
  assert.equal(await logins(), before + 1);
});

it('replaces the connections to a Sentinel without losing touch', async (t) => {
  const sentinelUsers = ['user app on >token-0 &* +@all'];
  const deployment = await startSentinelDeployment({ replicas: 0, sentinels: 1, quorum: 1, sentinelUsers });
  t.after(() => deployment.stop());
  const [sentinel] = deployment.sentinels;
  let token = 'token-0';
  const client = create({
    sentinels: [{ host: sentinel.host, port: sentinel.port }],
    name: deployment.name,
    sentinelUsername: 'app',
    sentinelPassword: () => token,
    passwordRefreshInterval: 20
  });
  await client.ping();
  const ids = async () => (await sentinel.cli('CLIENT', 'LIST')).match(/^id=\d+(?=.* user=app)/gm);
  const before = await ids();
  await sentinel.cli('ACL', 'SETUSER', 'app', 'resetpass', '>token-1');
  token = 'token-1';
  await pollUntil(async () => {
    assert.ok(client.health().sentinels[0].subscribed);
    const now = await ids();
    return now.length === 2 && !now.some((id) => before.includes(id));
  });
});

it('warns once if the Sentinels reject a new password, and uses the next one', async (t) => {
  const deployment = await startSentinelDeployment({
    replicas: 0,
    sentinels: 2,
    sentinelUsers: ['user app on >token-0 &* +@all']
  });
  t.after(() => deployment.stop());
  let token = 'token-0';
  const login = { sentinelUsername: 'app', sentinelPassword: () => token, passwordRefreshInterval: 20 };
  const client = create({ ...deployment.clientOptions, ...login });
  const warnings = [];
  client.on('warning', ({ code, message }) => code === 'REDIS_REAUTH_FAILED' && warnings.push(message));
  const onAll = (...command) => Promise.all(deployment.sentinels.map((sentinel) => sentinel.cli(...command)));
  const ids = async () =>
    (await onAll('CLIENT', 'LIST')).join('\n').match(/^id=\d+ \S+(?=.* user=app)/gm) ?? [];
  await client.ping();
  await pollUntil(async () => (await ids()).length === 4);
  const before = await ids();
  token = 'token-wrong';
  await pollUntil(async () => (await onAll('ACL', 'LOG')).every((log) => log.length > 0));
  await onAll('ACL', 'SETUSER', 'app', '>token-1');
  token = 'token-1';
  await pollUntil(async () => !(await ids()).some((id) => before.includes(id)));
  assert.equal(warnings.length, 1);
  assert.match(warnings[0], /^Sentinel .* rejected the new password.*WRONGPASS/);
  assert.doesNotMatch(warnings[0], /token-/);
});
