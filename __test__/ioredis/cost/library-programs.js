'use strict';

// Programs that use a client through another package. The package's own timers are set so that none fires in a run.

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { createAdapter } = require('@socket.io/redis-streams-adapter');
const { Queue, Worker } = require('bullmq');
const { servers } = require('../../support/packages/socket.io');
const { pollUntil } = require('../../support/poll-until');

const NEVER_MS = 600_000;

/** @type {import('./measure').Program} */
async function bullmqWorker({ connect, blocked }) {
  const connection = connect({ maxRetriesPerRequest: null });
  const queue = new Queue('jobs', { connection });
  const worker = new Worker('jobs', async ({ data }) => 2 * data.n, {
    connection,
    drainDelay: NEVER_MS / 1000,
    skipLockRenewal: true,
    skipStalledCheck: true
  });
  await blocked();

  return {
    async round(n) {
      const [[, result]] = await Promise.all([once(worker, 'completed'), queue.add('double', { n })]);
      assert.equal(result, 2 * n);
      await blocked();
    },
    stop: () => Promise.all([worker.close(), queue.close()])
  };
}

/** @type {import('./measure').Program} */
async function streamsAdapter({ connect, other, blocked }) {
  const adapters = [];
  const pair = servers(() => {
    const Adapter = createAdapter(connect(), { blockTimeInMs: NEVER_MS });
    return function RecordedAdapter(nsp) {
      adapters.push(new Adapter(nsp));
      return adapters.at(-1);
    };
  });
  await pair.init();
  const [sender, { nsp: receiver }] = adapters;
  await Promise.all([blocked(2), pollUntil(async () => (await sender.serverCount()) === 2)]);

  return {
    async round(n) {
      const sent = once(receiver, 'sent');
      await sender.broadcast({ type: 2, data: ['news', n] }, { rooms: new Set(['room']), except: new Set() });
      assert.deepEqual((await sent)[0].data, ['news', n]);

      const emitted = once(receiver, 'server');
      await sender.serverSideEmit(['hello', n]);
      assert.deepEqual(await emitted, [['hello', n]]);
      await blocked(2);
    },
    async stop() {
      await pair.stop();
      // An adapter closes its reading client only after the next reply.
      await other.xadd('socket.io', '*', 'last', 'entry');
      await pollUntil(async () => !(await other.client('LIST')).includes('cmd=xread'));
    }
  };
}

module.exports = { 'a worker of BullMQ': bullmqWorker, 'the streams adapter of socket.io': streamsAdapter };
