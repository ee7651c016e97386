'use strict';

// The client withholds the reply to a blocking pop in a failover, which lasts longer than `blockingTimeout` allows.

const assert = require('node:assert/strict');
const { it } = require('node:test');
const { clientFor, sentinelsFor } = require('../support/fixtures');
const { nextEvent } = require('../support/next-event');
const { holdAnnouncement } = require('./pause-leader');

it('with blockingTimeout, pops do not fail while the confirmation of a master is late', async (t) => {
  const deployment = await sentinelsFor(t, { replicas: 1, sentinels: 1 });
  const { master, name, sentinels } = deployment;
  await holdAnnouncement(sentinels[0], name);

  const workers = ['empty', 'jobs', 'text'].map((list) => ({
    list,
    client: clientFor(t, { ...deployment.clientOptions, blockingTimeout: 500, blockingTimeoutGrace: 500 })
      .client
  }));
  await Promise.all(workers.map(({ client }) => client.set('text', 'is no list')));
  await assert.rejects(workers[2].client.blpop('text', 0.05), /WRONGTYPE/);

  let hasMoved = false;
  const repeat = async (call) => {
    while (!hasMoved) await call();
  };
  const pop = async ({ client, list }) => {
    const isExpected = (error) => list === 'text' && /WRONGTYPE/.test(error.message);
    // A pop that the failover holds unsent resolves to null, whatever its key is.
    const reply = await client
      .blpop(list, 0.05)
      .catch((error) => (isExpected(error) ? null : assert.fail(error)));
    if (reply !== null) assert.deepEqual(reply, ['jobs', 'job']);
  };
  await Promise.all([
    ...workers.map((worker) => repeat(() => pop(worker))),
    repeat(() => master.cli('RPUSH', 'jobs', 'job')),
    nextEvent(workers[0].client, 'node').then(() => {
      hasMoved = true;
    }),
    deployment.failover()
  ]);
});
