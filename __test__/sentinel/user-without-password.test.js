'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { clientFor, sentinelsFor } = require('../support/fixtures');

const CASES = {
  'logs in if the default user is off': ['app on nopass &* +@all', 'default off'],
  'logs in if the default user may do nothing': ['app on nopass &* +@all', 'default -@all'],
  'is harmless if an open Sentinel does not know it': [],
  'is harmless if an open Sentinel allows it nothing': ['app on nopass -@all']
};

for (const [outcome, users] of Object.entries(CASES)) {
  test(`a sentinelUsername without a password ${outcome}`, async (t) => {
    const deployment = await sentinelsFor(t, { replicas: 0, sentinels: 1, quorum: 1 });
    for (const user of users) await deployment.sentinels[0].cli('ACL', 'SETUSER', ...user.split(' '));

    const { client } = clientFor(t, deployment, { sentinelUsername: 'app', commandDeadline: 10_000 });
    assert.equal(await client.ping(), 'PONG');
  });
}
