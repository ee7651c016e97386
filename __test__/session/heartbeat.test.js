'use strict';

// Idle clients use few resources, and still detect changes of their node.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { once } = require('node:events');
const { afterEach, beforeEach, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { Redis: IoRedis } = require('ioredis');
const { Redis } = require('../..');
const { startRedis } = require('../../scripts/servers/redis-server');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

const MANY = 60;
const NO_PROC = process.platform !== 'linux' && 'needs /proc of Linux';

const descriptors = () => fs.readdirSync('/proc/self/fd').length;

/** @param {() => any} create */
async function connected(create) {
  const clients = Array.from({ length: MANY }, create);
  await Promise.all(clients.map((client) => client.ping()));
  return clients;
}

/** @param {import('../../scripts/servers/redis-server').RedisServer} server @param {string} command */
async function callsOf(server, command) {
  const stats = String(await server.cli('INFO', 'commandstats'));
  return Number(new RegExp(`cmdstat_${command}:calls=(\\d+)`).exec(stats)?.[1] ?? 0);
}

describe(`${MANY} clients of one server`, () => {
  /** @type {import('../../scripts/servers/redis-server').RedisServer} */
  let server;
  /** @type {any[]} */
  let clients;
  const target = () => ({ host: server.host, port: server.port, heartbeatInterval: 500 });
  /** Resolves when the server has received this many more heartbeats. @param {number} count */
  async function heartbeats(count) {
    const before = await callsOf(server, 'role');
    await pollUntil(async () => (await callsOf(server, 'role')) >= before + count);
  }

  beforeEach(async () => {
    server = await startRedis();
    // The client that connects first sends the heartbeats.
    const first = new Redis(target());
    await first.ping();
    clients = [first, ...(await connected(() => new Redis(target())))];
  });
  afterEach(async () => {
    for (const client of clients) client.disconnect();
    await server.stop();
  });

  it('use one descriptor each, as with ioredis', { skip: NO_PROC }, async () => {
    const descriptorsOf = async (/** @type {any} */ Client) => {
      const before = descriptors();
      const added = await connected(() => new Client(target()));
      clients.push(...added);
      return descriptors() - before;
    };
    assert.equal(await descriptorsOf(Redis), await descriptorsOf(IoRedis));
  });

  it('share their heartbeats', async () => {
    await heartbeats(1);
    const before = await callsOf(server, 'role');
    // Each client would send two heartbeats of its own in this time.
    await Promise.all([sleep(1200), heartbeats(2)]);
    const sent = (await callsOf(server, 'role')) - before;
    assert.ok(sent < MANY / 4, `${sent} heartbeats`);
  });

  it('all work after an idle period', async () => {
    await heartbeats(2);
    const values = await Promise.all(
      clients.map((client, i) => client.set(`k${i}`, i).then(() => client.get(`k${i}`)))
    );
    assert.deepEqual(values, Object.keys(clients));
  });

  it('all detect that the server hangs, and that it recovers', async () => {
    const noticed = clients.map((client) => once(client, 'warning'));
    server.pause();
    try {
      const warnings = await Promise.all(noticed);
      assert.deepEqual([...new Set(warnings.map(([{ code }]) => code))], ['REDIS_NODE_SILENT']);
    } finally {
      server.resume();
    }
    await Promise.all(clients.map((client) => client.ping()));
  });

  it('elect another heartbeat leader when the current one closes', async () => {
    clients.shift().disconnect();
    await heartbeats(3);
  });
});

/** These clients do not check the role every 50 ms. The client that connects first would lead the heartbeats. */
const OTHER_CLIENTS = {
  'a subscriber': { subscribes: true },
  'a client whose ACL denies ROLE and INFO': { username: 'modest', password: 'secret' },
  'a client with a longer interval': { heartbeatInterval: 600_000 }
};
for (const [name, { subscribes, ...options }] of Object.entries(OTHER_CLIENTS))
  it(`${name} does not keep an idle client from checking the role`, async (t) => {
    const server = await startRedis({ users: ['modest on >secret ~* +@all -@dangerous'] });
    const target = { host: server.host, port: server.port, heartbeatInterval: 50 };
    const other = clientFor(t, { ...target, ...options }).client;
    await (subscribes ? other.subscribe('news') : other.ping());
    // A client leads only once it is idle, which no event marks.
    await sleep(300);
    await clientFor(t, target).client.ping();
    t.after(() => server.stop());
    const before = await callsOf(server, 'role');
    // A client that does not lead checks the role every 20 s.
    const limit = performance.now() + 15_000;
    await pollUntil(async () => (await callsOf(server, 'role')) >= before + 5 || performance.now() > limit);
    assert.ok((await callsOf(server, 'role')) >= before + 5);
  });

it('without Sentinels, an idle client sends nothing, and checks the role with its next command', async (t) => {
  const server = await startRedis();
  const client = new Redis(server.port, server.host);
  t.after(() => client.disconnect());
  t.after(() => server.stop());
  await client.ping();
  const before = await callsOf(server, 'role');
  await sleep(5500);
  assert.equal(await callsOf(server, 'role'), before);
  await client.ping();
  await pollUntil(async () => (await callsOf(server, 'role')) === before + 1);
});

it('clients of the same Sentinels share the Sentinel connections, and all follow a failover', async (t) => {
  const deployment = await sentinelsFor(t);
  const clients = await connected(() => clientFor(t, deployment).client);
  const waiting = Array.from({ length: 50 }, (_, i) => clients[0].blpop(`list${i}`, 0));
  await pollUntil(async () => /blocked_clients:50/.test(await deployment.master.cli('INFO', 'clients')));
  const isOurs = (line) => /cmd=(psubscribe|sentinel)/.test(line) && !/name=sentinel/.test(line);
  for (const sentinel of deployment.sentinels)
    assert.ok((await sentinel.cli('CLIENT', 'LIST')).split('\n').filter(isOurs).length <= 4);
  for (let i = 0; i < 50; i++) await clients[1].rpush(`list${i}`, 'x');
  await Promise.all(waiting);

  await Promise.all([...clients.map((client) => once(client, 'failover')), deployment.failover()]);
  await Promise.all(clients.map((client) => client.set('written', 'there')));
});
