// test: sensitive
'use strict';

// The master restarts, and returns after its Sentinel has given it up. The client finds it before the Sentinel does.

const assert = require('node:assert/strict');
const fs = require('node:fs');
const { describe, it } = require('node:test');
const createHelpers = require('../..');
const { SHORT_PERIODS, proxiesFor, sentinelsFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');
const { isServerOlderThan } = require('../support/server-version');

/**
 * Stops the master. The Sentinel cannot reach its quorum, so each test decides whether a failover follows.
 * @returns the helpers, and a function that starts the master again and waits until the client has connected
 */
async function masterAway(t, options) {
  const users = ['app on >secret ~* +@all'];
  const deployment = await sentinelsFor(t, {
    sentinels: 1,
    replicas: 1,
    downAfter: 2_000,
    users,
    periods: SHORT_PERIODS
  });
  const { master, name } = deployment;
  const [sentinel] = deployment.sentinels;
  const { natMap, setMode } = await proxiesFor(t, [sentinel]);
  const helpers = createHelpers({
    ...deployment.clientOptions,
    sentinels: Object.values(natMap),
    username: 'app',
    password: 'secret',
    reconnectDelayMax: 50,
    ...options
  });
  t.after(() => helpers.client.disconnect());
  await helpers.client.ping();

  await sentinel.cli('SENTINEL', 'SET', name, 'quorum', 2);
  // A replica and a Sentinel connect again only once a second. Without these commands, both are always too late.
  const config = fs.readFileSync(master.config, 'utf8');
  fs.writeFileSync(master.config, config.replace(/^user tools .*/m, '$& -ping -psync -sync'));
  const isDown = async () => (await sentinel.cli('SENTINEL', 'MASTER', name)).includes('s-down-time');
  master.kill();
  await master.exited;
  await pollUntil(isDown);

  const returns = () => Promise.all([nextEvent(helpers.client, 'ready'), master.start()]);
  return { deployment, helpers, returns, setSentinelMode: setMode };
}

describe('a master that returns while it may be replaced', { concurrency: true }, () => {
  it('gets none of the waiting writes if a failover follows', async (t) => {
    const { deployment, helpers, returns } = await masterAway(t);
    const { client, addKey, incrKey, addToSortedSet } = helpers;
    const replies = Promise.all([
      client.rpush('list', 'a'),
      addKey('key', 'value'),
      incrKey('calls'),
      incrKey('calls'),
      addToSortedSet('queue', 'alice')
    ]);

    await returns();
    await deployment.failover();
    assert.deepEqual(await replies, [1, 'OK', 1, 2, 1]);

    const next = await deployment.waitForMasterChange(deployment.master.port);
    assert.deepEqual(await next.cli('MGET', 'key', 'calls'), ['value', '2']);
    assert.deepEqual([await next.cli('LLEN', 'list'), await next.cli('ZCARD', 'queue')], [1, 1]);
  });

  it('gets no waiting write if the first attempt to reconnect is slow, and a failover follows', async (t) => {
    // While the master is down, a Sentinel promotes no replica whose last INFO is more than five seconds old.
    if (await isServerOlderThan('7'))
      return t.skip("not applicable: Redis 6 cannot shorten a Sentinel's INFO period");
    const { deployment, helpers, returns } = await masterAway(t, { retryStrategy: () => 5_000 });
    const written = helpers.client.withOptions({ deadline: 30_000 }).incr('calls');

    await returns();
    await deployment.failover();
    assert.equal(await written, 1);

    const next = await deployment.waitForMasterChange(deployment.master.port);
    assert.equal(await next.cli('GET', 'calls'), '1');
  });

  it('fails no write if it stops replying during the wait, and is then replaced', async (t) => {
    const { deployment, helpers, returns } = await masterAway(t);
    await returns();
    deployment.master.pause();

    const written = helpers.client.incr('calls');
    await deployment.failover();
    assert.equal(await written, 1);
  });

  it('serves a read at once, and gets the writes if no failover follows', async (t) => {
    const { deployment, helpers, returns } = await masterAway(t);
    const [read, written] = [helpers.client.get('calls'), helpers.incrKey('calls')];

    await returns();
    assert.equal(await read, null);
    assert.equal(await deployment.master.cli('GET', 'calls'), null);
    assert.equal(await written, 1);
    assert.equal(await deployment.master.cli('GET', 'calls'), '1');
  });

  it('gets the writes if the Sentinel stops replying during the wait', async (t) => {
    const { deployment, helpers, returns, setSentinelMode } = await masterAway(t);
    const written = helpers.client.withOptions({ deadline: 20_000 }).incr('calls');

    await returns();
    await setSentinelMode('swallow');
    assert.equal(await deployment.master.cli('GET', 'calls'), null);
    assert.equal(await written, 1);
  });

  it('gets the writes before a later quit() closes the client', async (t) => {
    const { deployment, helpers, returns } = await masterAway(t);
    await returns();

    const replies = Promise.all([helpers.incrKey('calls'), helpers.client.quit()]);
    assert.equal(await deployment.master.cli('GET', 'calls'), null);
    assert.deepEqual(await replies, [1, 'OK']);
    assert.equal(await deployment.master.cli('GET', 'calls'), '1');
  });

  it('gets the writes at once with holdLimit: 0', async (t) => {
    const { helpers, returns } = await masterAway(t, { holdLimit: 0 });
    await returns();

    assert.equal(await helpers.client.withOptions({ deadline: 1_000 }).incr('calls'), 1);
  });
});
