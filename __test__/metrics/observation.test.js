// test: runtime
'use strict';

// Metrics and traces change nothing for the application.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { describe, it } = require('node:test');
const { measureLatency } = require('../../lib/metrics');
const { instrument } = require('../../lib/telemetry');
const { clientFor, withServer } = require('../support/fixtures');

/** Each function enables an observer and returns a function that disables it. */
const OBSERVERS = {
  'latency is measured': (client) => {
    measureLatency(client);
    return () => measureLatency(client, false);
  },
  'OpenTelemetry is on': () => instrument()
};

describe('an unhandled command error is emitted', () => {
  let options;
  withServer((own) => {
    options = own.options;
    return own.server.cli('SET', 'text', 'v');
  });

  const isTold = async (client) => {
    const told = once(client, 'error');
    // An unhandled rejection would fail the test.
    client.lpush('text', 'x');
    assert.match((await told)[0].message, /^WRONGTYPE/);
  };

  for (const [name, observe] of Object.entries(OBSERVERS)) {
    it(`while ${name}, and afterwards`, async (t) => {
      const { client } = clientFor(t, options);
      const stop = observe(client);
      await isTold(client);
      stop();
      await isTold(client);
    });
  }

  it('with slowCommand', (t) => isTold(clientFor(t, { ...options, slowCommand: 1 }).client));
});

describe('an observer that is added later', () => {
  let options;
  withServer((own) => {
    options = own.options;
  });

  it('sees the commands on an auxiliary connection that is already open', async (t) => {
    const { client } = clientFor(t, options);
    client.blpop('never', 0).catch(() => undefined);
    await client.ping();
    measureLatency(client);
    await client.ping();
    assert.equal(client.stats().latency.count, 1);
  });
});
