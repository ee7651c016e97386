'use strict';

/** The process of an app whose writes wait for Redis, while it goes on reading. */

const assert = require('node:assert/strict');
const { monitorEventLoopDelay } = require('node:perf_hooks');
const { setImmediate: nextTurn, setTimeout: sleep } = require('node:timers/promises');
const { serve } = require('../../scripts/workload/client-process');
const { OWN } = require('../clients');
const { openLibrary } = require('../clients/connect');
const { SERVICE_URL, callFields } = require('../data');
const { readClocks } = require('../measure/clocks');
const { fillHeap } = require('./app');

const READ_INTERVAL_MS = 10;
const WRITES_PER_TURN = 100;
const PROMPT = 'bench:backlog:prompt';

/** @type {any} */
let helpers;
let settledWrites = 0;

/** @param {{target: import('../types').Target}} request */
async function open({ target }) {
  fillHeap();
  helpers = await openLibrary(OWN, target);
  await helpers.addKey(PROMPT, 'audio');
}

/** Begins writes, each of another phone call, and the reads beside them. @param {{writes: number}} request */
async function fill({ writes }) {
  setInterval(() => helpers.retrieveKey(PROMPT), READ_INTERVAL_MS);
  for (let serial = 0; serial < writes; serial++) {
    helpers.updateCallStatus(callFields(serial), SERVICE_URL).then(() => settledWrites++);
    if (serial % WRITES_PER_TURN === 0) await nextTurn();
  }
}

/** @param {{ms: number}} request */
async function measure({ ms }) {
  const delays = monitorEventLoopDelay({ resolution: READ_INTERVAL_MS });
  const before = readClocks();
  delays.enable();
  await sleep(ms);
  delays.disable();
  const after = readClocks();

  assert.equal(settledWrites, 0, 'writes have stopped waiting');
  return {
    corePercent: (100 * (after.process - before.process)) / (after.wall - before.wall),
    pauseMs: Math.max(0, delays.max / 1e6 - READ_INTERVAL_MS)
  };
}

serve({ open, fill, measure });
