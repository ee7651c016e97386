'use strict';

// The process of one run, in namespaces of its own. It starts the servers and the apps, and injects the fault.

const { setTimeout: sleep } = require('node:timers/promises');
const { startManagedDeployment } = require('../../../scripts/servers/managed-deployment');
const { connectResp } = require('../../../scripts/servers/resp-client');
const { Worker, serve } = require('../../../scripts/workload/client-process');
const { sharedNow, until } = require('../../../scripts/workload/clock');
const { APPS } = require('./apps');
const { faultById } = require('./faults');
const { judge } = require('./judge');
const { keysOf } = require('./phone-calls');

/** @import { Entry } from '../../../scripts/workload/types' */
/** @import { Case } from './types' */

const START_LIMIT_MS = 30_000;
const POLL_MS = 100;
/** The load continues this long after an app has resumed, to include late effects. */
const TAIL_MS = 500;
/** How long the phone calls of an app that has resumed get to end. */
const SETTLE_MS = 15_000;

/** @type {import('../../../scripts/servers/managed-deployment').ManagedDeployment} */
let deployment;
/** @type {Worker[]} */
let workers;

/**
 * @param {Worker} worker
 * @param {number} at on the shared clock
 * @param {number} limit ms
 * @returns {Promise<boolean>} whether a write that began after `at` succeeds in time
 */
const writesSince = (worker, at, limit) => until(() => worker.ask('hasWrittenSince', { at }), limit, POLL_MS);

/** @param {import('./types').AppName} name is also the app's account */
async function startApp(name) {
  const { library, env } = APPS[name];
  const worker = new Worker(require.resolve('./app-process'), {
    env: { ...deployment.env, ...env }
  });
  await worker.ask('start', { library, account: name });
  if (!(await writesSince(worker, 0, START_LIMIT_MS))) throw new Error(`${name} writes nothing`);
  // From then on, some phone calls are at each step.
  await worker.ask('waitForEndOfCall');
  return worker;
}

/**
 * @param {string} account
 * @param {Entry[]} entries
 * @returns {Promise<import('./types').Stored>} what the new primary has
 */
async function readStored(account, entries) {
  const client = await connectResp(deployment.replica.connection);
  const { counter, queue } = keysOf(account);
  try {
    const members = /** @type {string[]} */ (await client.command('ZRANGE', queue, 0, -1));
    // A member begins with the time at which it was added.
    const people = new Set(members.map((member) => member.replace(/^\d+:/, '')));
    /** @type {(entry: Entry) => Promise<[string, number]>} */
    const read = async ({ id }) => [
      id,
      Number(people.has(id) || (await client.command(id.startsWith('visits:') ? 'GET' : 'EXISTS', id)))
    ];
    const items = new Map(await Promise.all(entries.filter(({ id }) => id).map(read)));
    return { items, counter: Number(await client.command('GET', counter)) };
  } finally {
    client.close();
  }
}

serve({
  /** @param {Case} measured */
  async start({ id, apps, isSecure, settings }) {
    deployment = await startManagedDeployment({ isSecure, settings, closing: faultById(id).closing });
    workers = await Promise.all(apps.map(startApp));
  },

  /** @param {Case} measured @returns {Promise<import('./types').Outcome[]>} one for each app */
  async failOver({ id, apps, moveAfter, limit }) {
    await faultById(id).inject(deployment);
    const promotedAt = sharedNow();
    await sleep(moveAfter);
    deployment.moveName();
    const movedAt = sharedNow();

    const outcomes = workers.map(async (worker, i) => {
      const isWriting = await writesSince(worker, movedAt, limit);
      if (isWriting) await sleep(TAIL_MS);
      const ledger = await worker.ask('stop', { limit: isWriting ? SETTLE_MS : 0 });
      return judge(ledger, await readStored(apps[i], ledger.entries), { promotedAt, movedAt });
    });
    return Promise.all(outcomes);
  }
});
