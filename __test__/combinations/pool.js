'use strict';

// Distributes runs among worker processes.

const { fork } = require('node:child_process');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');

/** @typedef {import('node:child_process').ChildProcess} Worker */
/** @typedef {(program: string, features: string[], seed: number) => Promise<string | undefined>} Run resolves to the failure */

/** A process keeps the ports that it has used, so a long run would leave none for other tests. */
const RUNS_PER_WORKER = 200;

/**
 * @param {Worker} worker
 * @param {import('./run').Job} job
 * @returns {Promise<string | undefined>} the failure
 */
function ask(worker, job) {
  return new Promise((resolve) => {
    worker.removeAllListeners('message').removeAllListeners('exit');
    worker.on('message', (/** @type {{failure?: string}} */ { failure }) => resolve(failure));
    worker.on('exit', (code, signal) => resolve(`the process ended with ${signal ?? code}`));
    worker.send(job);
  });
}

/**
 * @param {{parallel: number, client?: string}} options
 * @returns {Promise<{run: Run, stop: () => void}>}
 */
async function startPool({ parallel, client }) {
  const { ca, server } = await makeCertificates(temporaryFolder('combinations-'));
  /** @type {Array<Worker | undefined>} undefined stands for a worker that is yet to be started */
  const idle = Array.from({ length: parallel }, () => undefined);
  /** @type {Array<(worker: Worker | undefined) => void>} */
  const waiting = [];
  /** @type {WeakMap<Worker, number>} */
  const runCounts = new WeakMap();
  /** @type {() => Promise<Worker | undefined>} */
  const acquire = async () =>
    idle.length > 0 ? idle.pop() : new Promise((resolve) => waiting.push(resolve));
  return {
    async run(program, features, seed) {
      const worker = (await acquire()) ?? fork(`${__dirname}/worker.js`, { execArgv: [] });
      const failure = await ask(worker, { program, features, seed, client, tls: { ca, ...server } });
      const runs = (runCounts.get(worker) ?? 0) + 1;
      runCounts.set(worker, runs);
      if (runs === RUNS_PER_WORKER && worker.connected) worker.disconnect();

      // A worker ends after a failure, so that the next run is not affected.
      const next = failure === undefined && worker.connected ? worker : undefined;
      if (waiting.length > 0) waiting.shift()?.(next);
      else idle.push(next);
      return failure;
    },
    stop() {
      for (const worker of idle.splice(0)) worker?.disconnect();
    }
  };
}

exports.startPool = startPool;
