// test: quick
'use strict';

// `sharedWatch: false` in the situations that a comparison with ioredis cannot cover.

const assert = require('node:assert/strict');
const { describe, it } = require('node:test');
const { withProxy } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

describe('with sharedWatch: false', () => {
  const fixture = withProxy();
  const cli = (...args) => fixture.server.cli(...args);
  const connect = async (options) => {
    const client = fixture.viaProxy({ sharedWatch: false, reconnectDelayMax: 50, ...options });
    await nextEvent(client, 'ready');
    return client;
  };

  const count = (client) => client.multi().incr('n').exec();
  const down = (client) => Promise.all([nextEvent(client, 'close'), fixture.proxy.shutDown()]);
  const up = (client) => Promise.all([nextEvent(client, 'ready'), fixture.proxy.listen()]);
  const interrupt = (client) => down(client).then(() => up(client));

  /** Leaves a pop on the main connection, so that other commands use a second one. */
  async function block(client) {
    client.blpop('jobs', 0).catch(() => undefined);
    await pollUntil(async () => /blocked_clients:1/.test(await cli('INFO', 'clients')));
  }

  /** Fails if anything is left of a watch of `k`. */
  async function assertNothingWatched(client) {
    await cli('INCR', 'k');
    assert.deepEqual(await count(client), [[null, 1]]);
  }

  it('sends only the commands of the application, also from copies of the client', async (t) => {
    const first = await connect();
    const copies = [
      first.withOptions({ deadline: 9000 }),
      first.duplicate(),
      fixture.create({ ...first.options })
    ];
    t.after(() => copies[1].disconnect());

    for (const client of copies) {
      await client.ping();
      await cli('CONFIG', 'RESETSTAT');
      await Promise.all([client.watch('a'), client.watch('b'), count(client), count(client)]);
      await Promise.all([client.watch('a'), client.unwatch(), count(client)]);

      const stats = await cli('INFO', 'commandstats');
      const calls = (name) => Number(new RegExp(`cmdstat_${name}:calls=(\\d+)`).exec(stats)?.[1]);
      assert.deepEqual(['watch', 'unwatch', 'multi', 'exec', 'incr'].map(calls), [3, 1, 3, 3, 3]);
    }
  });

  const LOSSES = {
    'was lost': interrupt,
    'was replaced on request': (client) => Promise.all([nextEvent(client, 'ready'), client.disconnect(true)]),
    async 'was closed and opened again'(client) {
      await Promise.all([nextEvent(client, 'end'), client.disconnect()]);
      await client.connect();
    }
  };
  for (const [title, lose] of Object.entries(LOSSES)) {
    it(`returns null from exactly one transaction if the connection ${title}`, async () => {
      const client = await connect();
      await client.watch('first');
      await lose(client);
      await client.watch('k');
      assert.equal(await count(client), null);
      await assertNothingWatched(client);
    });

    it(`commits after UNWATCH if the connection ${title}`, async () => {
      const client = await connect();
      await client.watch('k');
      await lose(client);
      await client.unwatch();
      await assertNothingWatched(client);
    });

    it(`gives a pipeline the replies of a conflict if the connection ${title}`, async () => {
      const client = await connect();
      await client.watch('k');
      await lose(client);
      const results = await client.pipeline().multi().incr('n').exec().get('n').exec();
      assert.deepEqual(
        results,
        ['OK', 'QUEUED', null, null].map((reply) => [null, reply])
      );
    });
  }

  it('retries a WATCH whose reply was lost, and returns null from its transaction', async () => {
    const client = await connect();
    await cli('CONFIG', 'RESETSTAT');
    for (const { upstream } of fixture.proxy.open) upstream.pause();
    const watched = client.watch('k');
    await pollUntil(async () => /cmdstat_watch/.test(await cli('INFO', 'commandstats')));
    await interrupt(client);

    assert.equal(await watched, 'OK');
    assert.equal(await count(client), null);
    await assertNothingWatched(client);
  });

  it('returns null if the watch was on a second connection that cannot be restored', async (t) => {
    const client = await connect({ connectionName: 'app' });
    await block(client);
    await client.watch('k');

    const [, id] = /^id=(\d+).* name=lane:app /m.exec(await cli('CLIENT', 'LIST'));
    const warned = nextEvent(client, 'warning');
    t.after(() => cli('CONFIG', 'SET', 'maxclients', 1000));
    const admin = fixture.create({ port: fixture.server.port });
    await admin.config('SET', 'maxclients', 1);
    await admin.client('KILL', 'ID', id);
    await warned;
    await admin.config('SET', 'maxclients', 1000);

    await cli('RPUSH', 'jobs', 1);
    assert.equal(await count(client), null);
    await assertNothingWatched(client);
  });

  it('keeps a watch through the start and the end of a blocking command', async () => {
    for (const watchFirst of [true, false]) {
      const client = await connect();
      if (watchFirst) await client.watch('k');
      await block(client);
      if (!watchFirst) await client.watch('k');

      await client.rpush('jobs', 1);
      await client.blpop('jobs', 0.01);
      await cli('INCR', 'k');
      assert.equal(await count(client), null);
    }
  });

  it('ends the watch with a transaction that expires before it is sent', async (t) => {
    const client = await connect();
    const hasty = client.withOptions({ deadline: 50 });
    await client.watch('k');
    t.after(() => cli('CONFIG', 'SET', 'min-replicas-to-write', 0));
    await cli('CONFIG', 'SET', 'min-replicas-to-write', 1);

    const refused = client.set('other', 1);
    await pollUntil(async () => /NOREPLICAS/.test(await cli('INFO', 'errorstats')));
    await client.ping();
    await assert.rejects(count(hasty), { code: 'NOREPLICAS' });

    await cli('CONFIG', 'SET', 'min-replicas-to-write', 0);
    await refused;
    await assertNothingWatched(client);
  });

  for (const [code, options] of [
    ['ERR_REDIS_OFFLINE', { enableOfflineQueue: false }],
    ['ERR_REDIS_QUEUE_FULL', { queueMaxCommands: 0 }]
  ])
    it(`ends the watch with a transaction that fails with ${code}`, async () => {
      const client = await connect(options);
      await client.watch('k');
      await down(client);
      await assert.rejects(count(client), { code });
      await up(client);
      await assertNothingWatched(client);
    });

  it('forgets a WATCH that was never sent, but not an earlier one', async () => {
    for (const hasEarlier of [true, false]) {
      const client = await connect();
      if (hasEarlier) await client.watch('first');
      await down(client);
      await assert.rejects(client.withOptions({ deadline: 20 }).watch('k'), { code: 'ERR_REDIS_DEADLINE' });
      await up(client);
      assert.deepEqual(await count(client), hasEarlier ? null : [[null, 1]]);
      client.disconnect();
    }
  });
});
