'use strict';

// Makes this process resemble jambonz's feature server. The cost of a garbage collection grows with the live objects,
// and an AsyncLocalStorage can add a cost to each promise, so an empty process would hide both.

const { AsyncLocalStorage } = require('node:async_hooks');

const LIVE_MEGABYTES = 50;
/** One record takes about this much of the heap. */
const RECORD_BYTES = 200;

/** @type {unknown[]} */
const records = [];
const storage = new AsyncLocalStorage();

/** Creates small objects that stay alive, like those of an app's packages. */
function fillHeap() {
  for (let i = 0; i < (LIVE_MEGABYTES * 1e6) / RECORD_BYTES; i++)
    records.push({ name: `record-${i}`, values: [i], method() {} });
}

/**
 * Gives each run of a task its own context, as a tracer does.
 * @param {import('../types').Task} task
 * @returns {import('../types').Task}
 */
const traced = (task) => (serial, timed) => storage.run({ serial }, task, serial, timed);

module.exports = { LIVE_MEGABYTES, fillHeap, traced };
