// test: quick
'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { pollUntil } = require('../support/poll-until');

test('a replica client reads what the master wrote and refuses writes at once', async (t) => {
  const deployment = await sentinelsFor(t, { password: 'secret' });
  const master = clientFor(t, deployment).client;
  const replica = master.replica();
  t.after(() => replica.disconnect());
  await master.set('seen', 'by the replica');
  await pollUntil(async () => (await replica.get('seen')) === 'by the replica');
  assert.equal((await replica.call('ROLE'))[0], 'slave');
  await assert.rejects(replica.set('seen', 'x'), { name: 'ReplyError', code: 'READONLY' });
});
