'use strict';

/** The process of one library in one case of the phone calls or the cached prompts. */

const { setTimeout: sleep } = require('node:timers/promises');
const { readClocks } = require('../measure/clocks');
const { quantile } = require('../stats');
const { fillHeap, traced } = require('./app');
const { NO_HELPERS, prepareCalls } = require('./call');
const { preparePrompts } = require('./prompt');
const { openSocketHelpers } = require('./socket');
const { serve } = require('../../scripts/workload/client-process');
const { openLibrary } = require('../clients/connect');

const WORKLOADS = {
  call: { prepare: prepareCalls, warmUps: 3000 },
  prompt: { prepare: preparePrompts, warmUps: 1000 }
};
const AT_ONCE = 5;

/** @type {import('../types').Task} */
let call;

/** @param {{id: string, target: import('../types').Target, kilobytes: number}} request */
function openHelpers({ id, target, kilobytes }) {
  if (id === 'nothing') return NO_HELPERS;
  if (id === 'socket') return openSocketHelpers(target, kilobytes);
  return openLibrary(id, target);
}

/** @param {Parameters<typeof openHelpers>[0] & {workload?: keyof typeof WORKLOADS}} request */
async function open(request) {
  const { prepare, warmUps } = WORKLOADS[request.workload ?? 'call'];
  fillHeap();
  call = traced(await prepare(await openHelpers(request), request.kilobytes));

  let left = warmUps;
  const loop = async () => {
    while (left-- > 0) await call(left, () => undefined);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, loop));
}

/**
 * Starts calls at a fixed rate, without waiting for earlier ones. Times are microseconds, CPU is per call.
 * @param {{perSecond: number, ms: number}} load
 */
async function measure({ perSecond, ms }) {
  /** @type {number[]} */
  const times = [];
  const timed = (/** @type {number} */ time) => times.push(time * 1000);
  const count = Math.round((perSecond * ms) / 1000);
  /** @type {Promise<void>[]} */
  const calls = [];
  const before = readClocks();
  while (calls.length < count) {
    const due = Math.min(count, Math.floor(((readClocks().wall - before.wall) * perSecond) / 1e6) + 1);
    while (calls.length < due) calls.push(call(calls.length, timed));
    await sleep(Math.max(1, (calls.length * 1000) / perSecond - (performance.now() - before.wall / 1000)));
  }
  await Promise.all(calls);
  const after = readClocks();
  return {
    operations: count,
    mainCpu: (after.main - before.main) / count,
    processCpu: (after.process - before.process) / count,
    p50: quantile(times, 0.5),
    p99: quantile(times, 0.99),
    megabytes: process.memoryUsage.rss() / 1e6
  };
}

serve({ open, measure });
