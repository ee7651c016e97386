'use strict';

// Sentinels restart with an old file, are replaced, or leave their address to another deployment.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { freePort } = require('../../scripts/servers/free-ports');
const { clientFor, redisFor, sentinelsFor } = require('../support/fixtures');
const { LONG } = require('../support/long-tests');
const { eventually, nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { restartWith } = require('../support/restart-sentinel');

async function restartAllWith({ sentinels }, master) {
  for (const sentinel of sentinels) sentinel.kill();
  await Promise.all(sentinels.map((sentinel) => restartWith(sentinel, master)));
}

/** Resolves when the client has heard from `count` Sentinels that this is the master. */
function heardOf(client, { port }, count = 3) {
  const isNamed = ({ names }) => names === `127.0.0.1:${port}`;
  return pollUntil(() => client.health().sentinels.filter(isNamed).length >= count);
}

/** A client whose Sentinels have the epoch 2. */
async function afterFailovers(t, deploymentOptions, clientOptions) {
  const deployment = await sentinelsFor(t, { replicas: 1, downAfter: 60_000, ...deploymentOptions });
  const { master, sentinels } = deployment;
  await Promise.all(sentinels.map((one) => restartWith(one, master, 'sentinel config-epoch mymaster 2')));

  const { client } = clientFor(t, deployment, { commandDeadline: 20_000, ...clientOptions });
  await client.set('n', 0);
  await heardOf(client, master);
  return { deployment, master, client };
}

describe('Sentinels that restart with an old file', { concurrency: true }, () => {
  const LIMITED = { users: ['app on >secret ~* +@all -@dangerous'] };
  const CASES = [
    ['a replica', ({ replicas }) => replicas[0]],
    ['a server that is gone', async () => ({ port: await freePort() })],
    ['a replica that hides its role', ({ replicas }) => replicas[0], LIMITED]
  ];

  for (const [what, choose, acl] of CASES) {
    it(`and name ${what} delay no write, also after a lost connection`, async (t) => {
      const login = acl && { username: 'app', password: 'secret' };
      const { deployment, master, client } = await afterFailovers(t, acl, login);
      const events = [];
      client.on('failover', () => events.push('failover')).on('close', () => events.push('close'));

      const named = await choose(deployment);
      await restartAllWith(deployment, named);
      await heardOf(client, named);
      for (let n = 1; n <= 20; n++) assert.equal(await client.incr('n'), n);
      assert.deepEqual([events, client.health().state], [[], 'ready']);

      // On Redis 6.2, the limited user may not send CLIENT ID.
      const filter = acl ? ['USER', 'app'] : ['ID', await client.client('ID')];
      await Promise.all([nextEvent(client, 'close'), master.cli('CLIENT', 'KILL', ...filter)]);
      await client.incr('n');
      assert.equal(await master.cli('GET', 'n'), '21');
    });
  }

  it('and name a new master are followed, even though the old one works', async (t) => {
    const [{ deployment, client }, next] = await Promise.all([afterFailovers(t), redisFor(t)]);
    const [report] = await Promise.all([nextEvent(client, 'failover'), restartAllWith(deployment, next)]);
    assert.equal(report.to, `127.0.0.1:${next.port}`);
    await client.set('k', 'v');
    assert.equal(await next.cli('GET', 'k'), 'v');
  });
});

describe('a new Sentinel at a known address', { concurrency: true }, () => {
  async function withStranger(t) {
    const [{ deployment, master, client }, foreign] = await Promise.all([afterFailovers(t), redisFor(t)]);
    await restartWith(deployment.sentinels[2], foreign, 'sentinel config-epoch mymaster 9');
    await heardOf(client, foreign, 1);
    return { deployment, master, client };
  }

  it('does not move the client to another deployment with a higher epoch', async (t) => {
    const { master, client } = await withStranger(t);
    for (let n = 1; n <= 20; n++) assert.equal(await client.incr('n'), n);
    assert.equal(await master.cli('GET', 'n'), '20');
  });

  it('causes a warning if it stays in another deployment', LONG, async (t) => {
    const { client } = await withStranger(t);
    await eventually(client, 'warning', ({ code }) => code === 'REDIS_SENTINEL_STRANGER', 60_000);
  });

  it('is followed alone, if the other Sentinels and their master are gone', async (t) => {
    const [{ deployment, client }, next] = await Promise.all([afterFailovers(t), redisFor(t)]);
    for (const server of [...deployment.sentinels, ...deployment.nodes]) server.kill();
    await restartWith(deployment.sentinels[0], next);
    await client.set('k', 'v');
    assert.equal(await next.cli('GET', 'k'), 'v');
  });

  it('is still followed alone after another replacement, and beside an old Sentinel', async (t) => {
    const [{ deployment, master, client }, next] = await Promise.all([
      afterFailovers(t),
      sentinelsFor(t, { replicas: 1, downAfter: 60_000 })
    ]);
    const [lone, old] = deployment.sentinels;
    for (const server of [...deployment.sentinels, ...deployment.nodes]) server.kill();
    await restartWith(lone, next.master);
    await client.set('n', 0);

    await Promise.all([restartWith(lone, next.master), restartWith(old, master)]);
    await Promise.all([heardOf(client, next.master, 4), heardOf(client, master, 1)]);

    let count = 0;
    let report;
    client.once('failover', (detail) => (report = detail));
    const requested = next.sentinels[0].cli('SENTINEL', 'FAILOVER', 'mymaster');
    while (!report) count = await client.incr('n');
    await requested;
    assert.equal(await next.replicas[0].cli('GET', 'n'), String(count));
  });

  it('is followed alone, if the other Sentinels cannot replace their dead master', LONG, async (t) => {
    const [{ deployment, client }, next] = await Promise.all([
      afterFailovers(t, { downAfter: 1000 }, { commandDeadline: 60_000 }),
      redisFor(t)
    ]);
    for (const server of deployment.nodes) server.kill();
    await restartWith(deployment.sentinels[0], next, 'sentinel config-epoch mymaster 2');
    await client.set('k', 'v');
    assert.equal(await next.cli('GET', 'k'), 'v');
  });

  it('leads a planned failover that loses no write', async (t) => {
    const { deployment, master, client } = await afterFailovers(t);
    const [leader] = deployment.sentinels;
    await restartWith(leader, master, 'sentinel current-epoch 2');
    await deployment.waitUntilReady();

    let count = 0;
    let report;
    client.once('failover', (detail) => (report = detail));
    const requested = leader.cli('SENTINEL', 'FAILOVER', 'mymaster');
    while (!report) count = await client.incr('n');
    await requested;

    assert.equal(report.early, true);
    assert.equal(await deployment.replicas[0].cli('GET', 'n'), String(count));
    assert.equal(report.commands.abandoned, 0);
  });
});
