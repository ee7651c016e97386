'use strict';

// Runs cases side by side. Their load is light, and a run mostly waits for timeouts.

const { setTimeout: sleep } = require('node:timers/promises');
const { removeFolder, temporaryFolder } = require('../../../scripts/servers/child-registry');
const { UNSHARE } = require('../../../scripts/servers/managed-deployment');
const { findRedis } = require('../../../scripts/servers/redis-binary');
const { Worker } = require('../../../scripts/workload/client-process');
const { faultById } = require('./faults');
const { missedTargets } = require('./judge');

/** @import { Case, Outcome, Row } from './types' */

/** The time between the faults of two cases, so that they do not compete for the processors. */
const STAGGER_MS = 130;
const CASES_AT_ONCE = 9;

/**
 * @param {Case[]} cases
 * @returns {Promise<Outcome[][]>} for each case, the outcome of each app
 */
async function runOnce(cases) {
  const folder = temporaryFolder('managed-');
  const env = { ...process.env, TMPDIR: folder, REDIS_SERVER_BIN: (await findRedis()).server };
  const options = { execPath: 'unshare', execArgv: [...UNSHARE, process.execPath], env };
  const workers = cases.map(() => new Worker(require.resolve('./deployment-process'), options));
  try {
    // Starting a process takes much CPU time, so no fault begins before all apps write.
    await Promise.all(workers.map((worker, i) => worker.ask('start', cases[i])));
    return await Promise.all(
      workers.map((worker, i) => sleep(STAGGER_MS * (i + 1)).then(() => worker.ask('failOver', cases[i])))
    );
  } finally {
    await Promise.all(workers.map((worker) => worker.end()));
    removeFolder(folder);
  }
}

/**
 * @param {Case[]} cases
 * @param {{runs: number, progress?: (line: string) => void}} how
 * @returns {Promise<Row[]>}
 */
async function measure(cases, { runs, progress }) {
  /** @type {Array<Omit<Row, 'outcomes' | 'missed'> & {outcome: Outcome}>} */
  const results = [];
  for (let run = 1; run <= runs; run++) {
    progress?.(`managed Redis: run ${run} of ${runs}, with ${cases.length} deployments`);
    for (let first = 0; first < cases.length; first += CASES_AT_ONCE) {
      const group = cases.slice(first, first + CASES_AT_ONCE);
      const outcomes = await runOnce(group);
      for (const [i, { id, moveAfter, apps }] of group.entries())
        results.push(...apps.map((app, j) => ({ id, moveAfter, app, outcome: outcomes[i][j] })));
    }
  }

  const rows = Map.groupBy(results, ({ id, moveAfter, app }) => [id, moveAfter, app].join());
  return [...rows.values()].map((own) => {
    const [{ id, moveAfter, app }] = own;
    const outcomes = own.map(({ outcome }) => outcome);
    return { id, moveAfter, app, outcomes, missed: missedTargets(faultById(id), app, outcomes) };
  });
}

module.exports = { measure };
