'use strict';

// The child process that runs a load, collects its garbage after each round, and reports by how many bytes it grew.

const createHelpers = require('../..');
const { askOnce, connectResp } = require('../../scripts/servers/resp-client');
const { serve } = require('../../scripts/workload/client-process');
const { settledHeap } = require('../support/settled-heap');
const { BULK_FAMILIES, FAMILIES, SLOW_FAMILIES } = require('./families');

const NAME = 'mymaster';

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

/** The addon's finalizers run in the turn of the event loop after a collection, and release further objects. */
async function settle() {
  /** @type {any} */ (globalThis).gc();
  await nextTurn();
  const heap = settledHeap();
  await nextTurn();

  const { external, arrayBuffers, rss } = process.memoryUsage();
  return { heap, external: external + arrayBuffers, rss };
}

/** @param {number[]} values from the mean of the first half to that of the second: single samples are noisy */
function growth(values) {
  const half = values.length / 2;
  const mean = (/** @type {number[]} */ some) => some.reduce((sum, value) => sum + value, 0) / some.length;
  return mean(values.slice(half)) - mean(values.slice(0, half));
}

/**
 * @param {number} port of a Sentinel
 * @returns {() => Promise<void>} resolves when it has begun; until the failover before is over, none can
 */
function failOverBy(port) {
  return async () => {
    for (;;) {
      const reply = await askOnce({ port, host: '127.0.0.1' }, 'SENTINEL', 'FAILOVER', NAME).catch(
        (error) => error
      );
      if (reply === 'OK') return;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  };
}

/** @param {{port: number, sentinels?: number[]}} order */
async function createContext({ port, sentinels }) {
  const place = sentinels
    ? { sentinels: sentinels.map((one) => ({ host: '127.0.0.1', port: one })), name: NAME }
    : { port, host: '127.0.0.1' };
  const client = new createHelpers.Redis({ ...place, reconnectDelay: 1, reconnectDelayMax: 5 });
  client.on('error', () => undefined);
  // The client of the helpers connects only if a load uses it.
  const helpers = createHelpers({ ...place, lazyConnect: true });
  const other = await connectResp({ port, host: '127.0.0.1' });
  await client.ping();
  return {
    client,
    helpers,
    hasty: client.withOptions({ deadline: 1 }),
    failOver: failOverBy(sentinels?.[0] ?? 0),
    kick: () => other.command('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes'),
    close: () => {
      client.disconnect();
      helpers.client.disconnect();
      other.close();
    }
  };
}

/** @param {{port: number, sentinels?: number[], family: string, rounds: number, each: number}} order */
async function measure({ family, rounds, each, ...place }) {
  const { run } = { ...FAMILIES, ...BULK_FAMILIES, ...SLOW_FAMILIES }[family];
  const context = await createContext(place);
  const samples = [];
  // Caches, queues and compiled code have their final size after the first rounds.
  for (let round = -2; round < rounds; round++) {
    await run(context, each);
    const sample = await settle();
    if (round >= 0) samples.push(sample);
  }
  context.close();
  return {
    heap: growth(samples.map(({ heap }) => heap)),
    external: growth(samples.map(({ external }) => external)),
    rss: growth(samples.map(({ rss }) => rss)),
    commands: (each * rounds) / 2
  };
}

serve({ measure });
