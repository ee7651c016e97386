// test: quick
'use strict';

// Which scripts of `defineCommand()` the client loads, and that each keeps its place in the order of calls.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { clientFor, redisFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

const COUNT = { numberOfKeys: 1, lua: "return redis.call('INCR', KEYS[1])" };
const MIB = 2 ** 20;

const times = (length, call) => Promise.all(Array.from({ length }, (_, i) => call(i)));

/** @param {string[]} [rules] for the ACL of the client's user */
async function start(t, rules = []) {
  const server = await redisFor(t);
  await server.cli('ACL', 'SETUSER', 'app', 'on', '>secret', '~*', '&*', '+@all', ...rules);
  const login = { username: 'app', password: 'secret' };
  const { client } = clientFor(
    t,
    { host: server.host, port: server.port },
    { ...login, scripts: { count: COUNT } }
  );
  client.on('error', () => undefined);

  /** @param {string} name a pattern for the name of a command */
  const calls = async (name) =>
    Number(
      new RegExp(`cmdstat_${name}:calls=(\\d+)`).exec(await server.cli('INFO', 'commandstats'))?.[1] ?? 0
    );
  return { server, client, calls, loads: () => calls('script(?:\\|load)?') };
}

/** Defines and calls new scripts, and checks their replies. */
async function generate(client, count, length = 0) {
  const replies = await times(count, (i) => {
    client.defineCommand('generated', { numberOfKeys: 0, lua: `return ${i}`.padEnd(length) });
    return client.generated();
  });
  assert.deepEqual(replies, [...Array(count).keys()]);
}

async function assertOrder(client) {
  const [counted, read] = await Promise.all([client.count('n'), client.get('n')]);
  assert.equal(read, String(counted));
}

describe('generated scripts', () => {
  it('are loaded only up to a number', async (t) => {
    const { client, loads } = await start(t);
    await generate(client, 600);
    assert.ok((await loads()) <= 256);
  });

  it('are loaded only up to a size', async (t) => {
    const { client, loads } = await start(t);
    await generate(client, 40, MIB / 8);
    assert.ok((await loads()) <= 16);
  });

  it('leave room for a script that is called often, which the server then does not evict', async (t) => {
    const { client, calls } = await start(t);
    await generate(client, 300);
    const before = await calls('eval');
    await times(200, () => client.count('n'));
    assert.ok((await calls('eval')) - before < 20);

    await times(600, (i) => client.eval(`return -${i}`, 0));
    await assertOrder(client);
  });

  it('run for a user who may not send EVAL', async (t) => {
    const { client } = await start(t, ['-eval']);
    await generate(client, 300);
    await assertOrder(client);
  });
});

describe('a script keeps its place', () => {
  const FLUSHES = {
    'script()': (client) => client.script('FLUSH'),
    'call()': (client) => client.call('SCRIPT', Buffer.from('flush'), 'SYNC'),
    'a pipeline': (client) => client.pipeline().script('flush').exec(),
    'a transaction': (client) => client.multi().script('FLUSH').exec(),
    'multi({ pipeline: false })': (client) =>
      Promise.all([client.multi({ pipeline: false }), client.script('FLUSH'), client.exec()])
  };
  it("after its client's SCRIPT FLUSH, and is then called by its digest again", async (t) => {
    const { client, calls } = await start(t);
    await client.count('n');
    for (const [way, flush] of Object.entries(FLUSHES))
      await t.test(`in ${way}`, () => Promise.all([flush(client), assertOrder(client)]));
    assert.equal(await calls('eval'), 0);
  });

  it('in a transaction that contains SCRIPT FLUSH', async (t) => {
    const { client } = await start(t);
    const results = await client.multi().count('n').script('FLUSH').count('n').exec();
    assert.deepEqual(results.at(-1), [null, 2]);
  });

  it('behind a SCRIPT FLUSH that waits with refused writes', async (t) => {
    const { server, client } = await start(t);
    await client.count('n');
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', '1');
    const write = client.set('k', 'v');
    await pollUntil(async () => /errorstat_NOREPLICAS/.test(await server.cli('INFO', 'errorstats')));
    await client.get('other');

    const later = [client.script('FLUSH'), assertOrder(client)];
    await server.cli('CONFIG', 'SET', 'min-replicas-to-write', '0');
    await Promise.all([write, ...later]);
  });

  it('at its first call behind a blocking command that outlasts the deadline', async (t) => {
    const { client } = await start(t);
    const hasty = client.duplicate({ commandDeadline: 1000 });
    t.after(() => hasty.disconnect());
    const results = await hasty.pipeline().blpop('empty', 1.2).count('n').get('n').exec();
    assert.deepEqual(results.at(-1), [null, '1']);
  });

  it("once another script has noticed another client's SCRIPT FLUSH", async (t) => {
    const { server, client } = await start(t);
    await Promise.all([client.count('n'), generate(client, 1)]);
    await server.cli('SCRIPT', 'FLUSH');
    await generate(client, 1);
    await assertOrder(client);
  });

  const BEFORE_RESTART = {
    'and SCRIPT FLUSH': [[], (client) => client.script('FLUSH').then(() => client.count('n'))],
    'and many generated scripts': [[], (client) => generate(client, 300)],
    'for a user who may not send SCRIPT LOAD': [['-script'], (client) => client.count('n')]
  };
  for (const [title, [rules, prepare]] of Object.entries(BEFORE_RESTART))
    it(`after a reconnection to a server without scripts ${title}`, async (t) => {
      const { server, client } = await start(t, rules);
      await prepare(client);
      await client.count('n');
      await server.cli('SCRIPT', 'FLUSH');
      await Promise.all([nextEvent(client, 'ready'), server.cli('CLIENT', 'KILL', 'USER', 'app')]);
      await assertOrder(client);
    });

  it('for a user who may only call the scripts that an administrator has loaded', async (t) => {
    const { server, client } = await start(t, ['-script', '-eval']);
    await server.cli('SCRIPT', 'LOAD', COUNT.lua);
    for (let i = 0; i < 3; i++) await assertOrder(client);
  });
});

it('a new connection loads a script once, however often it was flushed', async (t) => {
  const { server, client, loads } = await start(t);
  for (let i = 0; i < 5; i++) await Promise.all([client.script('FLUSH'), client.count('n')]);
  await server.cli('CONFIG', 'RESETSTAT');
  await Promise.all([nextEvent(client, 'ready'), server.cli('CLIENT', 'KILL', 'USER', 'app')]);
  await client.count('n');
  assert.equal(await loads(), 1);
});
