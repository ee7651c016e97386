'use strict';

/** The process of an app whose writes wait for Redis, while it goes on reading. */

const assert = require('node:assert/strict');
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
let lastRead = 0;
let pauseMs = 0;

/** @param {{target: import('../types').Target, options?: object}} request */
async function open({ target, options }) {
  fillHeap();
  helpers = await openLibrary(OWN, target, options);
  await helpers.addKey(PROMPT, 'audio');
}

function read() {
  const now = performance.now();
  pauseMs = Math.max(pauseMs, now - lastRead - READ_INTERVAL_MS);
  lastRead = now;
  helpers.retrieveKey(PROMPT);
}

/** Begins writes, each of another phone call, and the reads beside them. @param {{writes: number}} request */
async function fill({ writes }) {
  setInterval(read, READ_INTERVAL_MS);
  for (let serial = 0; serial < writes; serial++) {
    helpers.updateCallStatus(callFields(serial), SERVICE_URL).then(() => settledWrites++);
    if (serial % WRITES_PER_TURN === 0) await nextTurn();
  }
}

/** @param {{ms: number}} request */
async function measure({ ms }) {
  pauseMs = 0;
  const before = readClocks();
  await sleep(ms);
  const after = readClocks();

  assert.equal(settledWrites, 0, 'writes have stopped waiting');
  return {
    corePercent: (100 * (after.process - before.process)) / (after.wall - before.wall),
    pauseMs
  };
}

serve({ open, fill, measure });
