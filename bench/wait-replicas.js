'use strict';

// The process of a client with `waitReplicas`. sections/wait-replicas.js controls it.

const { setTimeout: sleep } = require('node:timers/promises');
const { serve } = require('../scripts/workload/client-process');
const { openLoop } = require('../scripts/workload/open-loop');
const { openLibrary } = require('./clients/connect');
const { quantile } = require('./stats');

const KEYS = 100;
/** Writes that are still unsettled this long after the load has stopped fail the case. */
const SETTLE_LIMIT_MS = 10_000;

/** @type {any} */
let client;

/**
 * Keeps `inFlight` writes running, or starts `perSecond` writes without waiting. Times are milliseconds.
 * @param {{inFlight?: number, perSecond?: number, ms: number}} load
 */
async function measure({ inFlight = 0, perSecond = 0, ms }) {
  /** @type {number[]} */
  const latencies = [];
  let rejected = 0;
  const write = async (/** @type {number} */ serial) => {
    const begin = performance.now();
    await client.set(`bench:wait:${serial % KEYS}`, 'value').catch(() => rejected++);
    latencies.push(performance.now() - begin);
  };
  const start = performance.now();
  const end = start + ms;
  const running = Array.from({ length: inFlight }, async (_, loop) => {
    while (performance.now() < end) await write(loop);
  });
  const stop = openLoop(perSecond, (serial) => running.push(write(serial)));
  await sleep(ms);
  stop();
  const settled = await Promise.race([Promise.all(running), sleep(SETTLE_LIMIT_MS)]);
  if (!settled) throw new Error(`writes were still waiting after ${SETTLE_LIMIT_MS} ms`);
  // A fixed rate offers no writes while the last ones settle, so that time does not count.
  const elapsed = perSecond > 0 ? ms : performance.now() - start;
  return {
    opsPerSecond: ((latencies.length - rejected) * 1000) / elapsed,
    rejected: (100 * rejected) / latencies.length,
    p50: quantile(latencies, 0.5),
    p99: quantile(latencies, 0.99)
  };
}

serve({
  async open({ id, target, options }) {
    ({ client } = await openLibrary(id, target, options));
  },
  measure
});
