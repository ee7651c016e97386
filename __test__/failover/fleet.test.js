// test: alone
'use strict';

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { faultById } = require('../chaos/faults');
const { runFleet } = require('../chaos/fleet');
const { LONG } = require('../support/long-tests');

it('redis-native failover: no client library loses a write or sees an error', LONG, async () => {
  const outcomes = await runFleet(faultById('fleet'), {
    clients: ['ioredis', 'node-redis', 'native'],
    brief: true
  });
  for (const { acknowledged, lost, twice, unsettled, failed, extras } of outcomes) {
    assert.ok(acknowledged > 0);
    assert.deepEqual(
      { lost, twice, unsettled, failed, ...extras },
      { lost: 0, twice: 0, unsettled: 0, failed: {}, 'items lost': 0, 'items twice': 0, 'silent since': 0 }
    );
  }
});
