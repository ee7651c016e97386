'use strict';

// Runs ioredis, with and without `failoverDetector`, on the same deployment, as a baseline for the client under test.

const { finalState, readList } = require('../../scripts/workload/final-state');
const { until } = require('../../scripts/workload/clock');
const { judge } = require('../../scripts/workload/oracle');
const { OTHERS_WRITE } = require('./time-targets');
const { Workload } = require('./workload');

/** @typedef {import('./types').FaultContext} FaultContext */

/** @type {import('./types').ClientName[]} */
const CLIENTS = ['ioredis', 'ioredis-failover'];
const START_LIMIT_MS = 10_000;
const SETTLE_MS = 4_000;

/** @param {FaultContext} context @returns {Promise<Workload[]>} writing, each to a list of its own */
async function startBaseline({ connection }) {
  const workloads = CLIENTS.map(() => new Workload());
  for (const [index, client] of CLIENTS.entries()) {
    await workloads[index].connect(client, connection);
    await workloads[index].start({ list: `baseline:${index}`, writers: 5 });
  }
  const writing = () => workloads.every(({ progress }) => progress.acknowledged > 0);
  if (!(await until(writing, START_LIMIT_MS))) throw new Error('a client beside this one writes nothing');
  return workloads;
}

/**
 * Stops the clients, and returns the smallest loss and the shortest stall among them.
 * @param {FaultContext} context
 * @param {Workload[]} workloads
 * @returns {Promise<import('./types').Extras>}
 */
async function stopBaseline({ deployment }, workloads) {
  try {
    // This waits for a master. A client that is stopped earlier would report only a part of its stall.
    const { node } = await finalState(deployment);
    const ledgers = await Promise.all(workloads.map((workload) => workload.stop(SETTLE_MS)));
    const outcomes = await Promise.all(
      ledgers.map(async (ledger, index) => {
        const list = await readList(node, `baseline:${index}`);
        return judge(ledger, { list, state: {} }, 0);
      })
    );
    // The stall of a client that has run out of retries ends with a rejection, not with a reply.
    const patient = outcomes.filter(
      ({ failed }) => !Object.keys(failed).some((code) => /max retries/.test(code))
    );
    return {
      'lost by others': Math.min(...outcomes.map(({ lost }) => lost)),
      [OTHERS_WRITE]: Math.round(Math.min(...patient.map(({ longestStall }) => longestStall)))
    };
  } finally {
    await Promise.all(workloads.map((workload) => workload.end()));
  }
}

module.exports = { startBaseline, stopBaseline };
