'use strict';

const assert = require('node:assert/strict');
const { afterEach, describe, it } = require('node:test');
const { setTimeout: sleep } = require('node:timers/promises');
const { runChild } = require('../support/child');
const { withProxy } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { pollUntil } = require('../support/poll-until');

describe('a command that is sent again after an unknown outcome', () => {
  const fixture = withProxy();
  const failEach = (name, fault) => {
    fixture.proxy.faultFor = ([command]) => (command === name ? fault : undefined);
  };
  afterEach(() => failEach());

  for (const name of ['select', 'auth', 'subscribe']) {
    it(`lets the process exit after unref(): ${name}`, async () => {
      failEach(name, { until: new Promise(() => {}) });
      const program = `
        const client = new Redis(options);
        client.once('ready', async () => {
          await client.withOptions({ deadline: 200 }).${name}('1').catch(() => {});
          client.unref();
          setTimeout(() => process.exit(1), 2000).unref();
        });`;
      const { host, port } = fixture.proxy;
      assert.equal((await runChild(program, { host, port })).code, 0);
    });
  }

  it('causes no error if the client closes before its reply', async () => {
    const client = fixture.viaProxy().on('error', () => {});
    await client.subscribe('channel');
    failEach('subscribe', { until: new Promise(() => {}) });
    await Promise.all([nextEvent(client, 'ready'), fixture.proxy.dropConnections()]);

    const errors = [];
    client.on('error', ({ code }) => errors.push(code));
    await Promise.all([nextEvent(client, 'end'), client.disconnect()]);
    await new Promise(setImmediate);
    assert.deepEqual(errors, []);
  });

  it('does not keep disconnect() from waiting for later replies', async () => {
    const client = fixture.viaProxy({ protocol: 3 });
    await client.subscribe('channel');
    await Promise.all([nextEvent(client, 'ready'), fixture.proxy.dropConnections()]);
    await client.ping();

    await fixture.proxy.setMode('delay', 20);
    const count = client.incr('n');
    client.disconnect();
    assert.equal(await count, 1);
  });

  it('is not reported as unexecuted', async () => {
    const client = fixture.viaProxy().on('error', () => {});
    await client.ping();
    await Promise.all([nextEvent(client, 'close'), fixture.proxy.setMode('refuse')]);
    const blocked = client.blpop('none', 0.01);
    const error = await client
      .withOptions({ deadline: 100 })
      .select(3)
      .catch((reason) => reason);
    await Promise.all([blocked, fixture.proxy.setMode('pass')]);

    assert.match(await client.client('INFO'), / db=3 /);
    assert.equal(error.executed, 'maybe');
  });

  // Some proxies close the connection when they get a command that they do not support.
  for (const name of ['select', 'subscribe']) {
    for (const options of [{}, { commandTimeout: 100 }, { maxRetriesPerRequest: 0 }]) {
      it(`is given up if it closes each connection: ${name}, ${JSON.stringify(options)}`, async () => {
        failEach(name, { arrives: false });
        const client = fixture.viaProxy({ retryStrategy: () => 30, ...options }).on('error', () => {});
        await nextEvent(client, 'ready');
        await assert.rejects(client[name]('1'));

        const keepsConnection = async () => {
          const id = await client.client('ID');
          // This is longer than the delay between two attempts.
          await sleep(600);
          return id === (await client.client('ID'));
        };
        await pollUntil(() => keepsConnection().catch(() => false), { timeout: 15_000 });
      });
    }
  }
});
