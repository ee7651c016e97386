'use strict';

const path = require('node:path');
const { startRedis } = require('../../scripts/servers/redis-server');
const { startSentinelDeployment } = require('../../scripts/servers/sentinel-deployment');
const { Worker } = require('../../scripts/workload/client-process');
const { FAMILIES } = require('./families');

/** @typedef {{family: string, heap: number, external: number, rss: number, commands: number, leaks: boolean}} Finding */

/**
 * A process without a leak grows or shrinks by up to this many bytes during a run. A leak grows with the number of
 * commands: a retained promise takes about 50 bytes.
 */
const NOISE = { heap: 400 * 1024, external: 400 * 1024, rss: 8 * 2 ** 20 };
const PER_COMMAND = { heap: 4, external: 4, rss: 40 };

/**
 * The young generation of V8 has a fixed size here. By default, Node.js 24 enlarges it step by step under load, which
 * adds more than 100 MB over dozens of rounds and looks like a leak. Its background threads are off, because they
 * change the size of the heap by hundreds of kilobytes on a busy machine.
 */
const startWorker = () =>
  new Worker(path.join(__dirname, 'measure.js'), {
    execArgv: ['--expose-gc', '--single-threaded', '--min-semi-space-size=4', '--max-semi-space-size=4']
  });

/**
 * @param {Worker} worker
 * @param {{port: number, sentinels?: number[], family: string, rounds: number, each: number}} order
 * @returns {Promise<Finding>}
 */
async function measured(worker, order) {
  const result = await worker.ask('measure', order);
  const kinds = /** @type {const} */ (['heap', 'external', 'rss']);
  const leaks = kinds.some((kind) => result[kind] > NOISE[kind] + result.commands * PER_COMMAND[kind]);
  return { family: order.family, ...result, leaks };
}

/**
 * @param {{rounds: number, count: number}} size
 * @param {(finding: Finding) => void} [onFinding]
 * @returns {Promise<Finding[]>} one for each family
 */
async function findLeaks({ rounds, count }, onFinding = () => undefined) {
  const redis = await startRedis();
  const worker = startWorker();
  const findings = [];
  try {
    for (const [family, { share = 1 }] of Object.entries(FAMILIES)) {
      const each = Math.max(1, Math.round(count * share));
      const finding = await measured(worker, { port: redis.port, family, rounds, each });
      findings.push(finding);
      onFinding(finding);
    }
  } finally {
    await worker.end();
    await redis.stop();
  }
  return findings;
}

/**
 * Runs one of the families that `findLeaks` leaves out.
 * @param {'reconnects' | 'failovers' | 'small commands' | 'planted leak'} family
 * @param {{rounds: number, total: number}} size
 * @returns {Promise<Finding>}
 */
async function findLeakIn(family, { rounds, total }) {
  const deployment =
    family === 'failovers' ? await startSentinelDeployment({ failoverTimeout: 3_000 }) : undefined;
  const redis = deployment ? undefined : await startRedis();
  const worker = startWorker();
  try {
    const port = deployment?.master.port ?? redis?.port ?? 0;
    const sentinels = deployment?.sentinels.map((one) => one.port);
    return await measured(worker, { port, sentinels, family, rounds, each: Math.ceil(total / rounds) });
  } finally {
    await worker.end();
    await (deployment ?? redis)?.stop();
  }
}

module.exports = { findLeaks, findLeakIn };
