'use strict';

// The process of one client or helper library. It connects once, and runs the measurements that the parent requests.

const { serve } = require('../scripts/workload/client-process');
const { connect } = require('./clients');
const { openLibrary } = require('./clients/connect');
const { helperOperation } = require('./helpers/concurrent');
const { SINGLE } = require('./helpers/single');
const { measureBursts } = require('./measure/bursts');
const { measurePaced } = require('./measure/paced');
const { measureSingle } = require('./measure/single');
const { measureSlice } = require('./measure/slice');
const memory = require('./memory');
const { commandOperation } = require('./operations');

/** With values of this size, garbage is collected after each slice so that it does not slow down the next. */
const HEAVY_BYTES = 100_000;

/** @type {any} */
let subject;
/** @type {import('./types').Target} */
let target;
/** Operations are cached, so that their code stays optimized between rounds. */
const operations = new Map();

/** @param {any} what the name of a helper, or a command @returns {Promise<import('./types').Operation>} */
async function operationOf(what) {
  const key = JSON.stringify(what);
  if (!operations.has(key))
    operations.set(
      key,
      what.command ? commandOperation(subject, target, what) : helperOperation(subject, what)
    );
  return operations.get(key);
}

serve({
  async open({ id, count, isLibrary, target: given }) {
    target = given;
    subject = await (isLibrary ? openLibrary(id, target) : connect(id, target, count));
  },
  async slice({ operation, unprepared, ...load }) {
    const chosen = await operationOf(operation);
    const sample = await measureSlice(unprepared ? { ...chosen, prepare: undefined } : chosen, load);
    if (operation.bytes >= HEAVY_BYTES) globalThis.gc?.();
    return sample;
  },
  bursts: async ({ operation, ...load }) => measureBursts(await operationOf(operation), load),
  paced: async ({ operation, ...load }) => measurePaced(await operationOf(operation), load),
  single: ({ name }) => measureSingle(SINGLE[name], subject),
  'memory-in-flight': () => memory.inFlight(subject),
  'memory-dropped': async () => memory.dropped(await operationOf({ command: 'hgetall', count: 1 }))
});
