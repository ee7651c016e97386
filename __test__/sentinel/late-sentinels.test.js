// test: quick
'use strict';

const assert = require('node:assert/strict');
const { after, before, describe, it } = require('node:test');
const { connectNow } = require('../../cli/connection/dial');
const { startProxy } = require('../../scripts/servers/chaos-proxy');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');

const UNREACHABLE = { code: 'ERR_REDIS_SENTINELS_UNREACHABLE' };

describe('connect() with Sentinels', { timeout: 60_000 }, () => {
  let deployment;
  let stop;
  before(async () => {
    const options = { replicas: 0, sentinels: 1, password: 'data', sentinelPassword: 'sentinels' };
    deployment = await sentinelsFor({ after: (hook) => (stop = hook) }, options);
  });
  after(() => stop());

  /** Returns a lazy client, and the proxy through which it reaches the Sentinel. */
  async function lazyClient(t, mode, options) {
    const proxy = await startProxy({ target: deployment.sentinels[0] });
    t.after(() => proxy.stop());
    await proxy.setMode(mode);
    const sentinels = [{ host: proxy.host, port: proxy.port }];
    const all = { sentinels, lazyConnect: true, connectTimeout: 600_000, ...options };
    return { proxy, ...clientFor(t, deployment, all) };
  }

  const waiting = [
    ['refuse', {}],
    ['swallow', {}],
    ['refuse', { connectTimeout: 0, sentinelRetryStrategy: () => 10 }]
  ];
  for (const [mode, options] of waiting) {
    it(`waits for Sentinels that first ${mode}, with [${Object.keys(options)}]`, async (t) => {
      const { client, proxy } = await lazyClient(t, mode, options);
      const opened = nextEvent(client, 'reconnecting').then(() => proxy.setMode('pass'));
      await Promise.all([client.connect(), opened]);
      assert.equal(client.status, 'ready');
    });
  }

  it('waits for Sentinels that do not know the master yet', async (t) => {
    const { client, errors } = await lazyClient(t, 'pass', { name: 'later' });
    const { host, port } = deployment.master;
    const configured = nextEvent(client, 'reconnecting').then(async () => {
      await deployment.sentinels[0].cli('SENTINEL', 'MONITOR', 'later', host, port, 1);
      await deployment.sentinels[0].cli('SENTINEL', 'SET', 'later', 'auth-pass', 'data');
    });
    await Promise.all([client.connect(), configured]);
    assert.equal(errors[0].code, 'ERR_REDIS_MASTER_UNKNOWN');
  });

  it('rejects at connectTimeout, also during a long delay', async (t) => {
    const options = { connectTimeout: 500, sentinelRetryStrategy: () => 600_000 };
    const { client } = await lazyClient(t, 'refuse', options);
    const start = performance.now();
    await assert.rejects(client.connect(), UNREACHABLE);
    assert.ok(performance.now() - start > 450);
    assert.equal(client.listenerCount('reconnecting'), 0);
  });

  it('rejects at once if the strategy gives up, or the client is closed', async (t) => {
    const sentinelRetryStrategy = (failures) => (failures < 3 ? 1 : null);
    const impatient = await lazyClient(t, 'refuse', { sentinelRetryStrategy });
    await assert.rejects(impatient.client.connect(), UNREACHABLE);
    const { client } = await lazyClient(t, 'refuse');
    client.once('reconnecting', () => setImmediate(() => client.disconnect()));
    await assert.rejects(client.connect(), UNREACHABLE);
  });

  it('rejects at once if a password is wrong or missing', async (t) => {
    for (const option of ['password', 'sentinelPassword']) {
      for (const value of ['wrong', undefined]) {
        const { client } = await lazyClient(t, 'pass', { [option]: value });
        await assert.rejects(client.connect(), value ? /WRONGPASS/ : /NOAUTH/);
      }
    }
  });

  it('does not delay the command-line tool', async (t) => {
    const { client } = await lazyClient(t, 'refuse');
    await assert.rejects(connectNow(client), UNREACHABLE);
  });
});
