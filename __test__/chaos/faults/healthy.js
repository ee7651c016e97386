'use strict';

// The master is healthy but slow to reply. The client must wait instead of reconnecting.

const { setTimeout: sleep } = require('node:timers/promises');
const { SAFE, exactly, nothingFails } = require('../targets');
const { announced, connectionsOf, heard } = require('./steps');

/** @typedef {import('../types').Fault} Fault */
/** @typedef {import('../types').FaultContext} FaultContext */

/** Longer than the client's stall timeout. */
const WAIT_MS = 3_000;

/**
 * @param {FaultContext} context
 * @param {() => Promise<void>} happening
 * @returns {Promise<{extras: Record<string, number>}>} how many connections of the client were replaced by others
 */
async function replacedDuring({ deployment }, happening) {
  const before = await connectionsOf(deployment.master);
  await happening();
  const after = await connectionsOf(deployment.master);
  return { extras: { replaced: before.filter((id) => !after.includes(id)).length } };
}

/** @type {Fault} */
const writesPaused = {
  id: 'writes-paused',
  title: `healthy master: writes are paused for ${WAIT_MS / 1000} s (CLIENT PAUSE)`,
  load: { writers: 20, hashers: 2 },
  // Sentinels also write to the master (PUBLISH), so a shorter timeout would mark it as down.
  deployment: { downAfter: 3 * WAIT_MS },
  inject: (context) =>
    replacedDuring(context, async () => {
      await context.deployment.master.cli('CLIENT', 'PAUSE', WAIT_MS, 'WRITE');
      await sleep(WAIT_MS + 500);
    }),
  targets: [exactly('replaced', 0), nothingFails, ...SAFE]
};

/** @type {Fault} */
const slowLine = {
  id: 'slow-line',
  title: 'healthy master: the network adds 1.5 s of latency each way',
  proxied: true,
  load: { writers: 20, hashers: 2 },
  inject: (context) =>
    replacedDuring(context, async () => {
      const proxies = [...context.proxies.values()];
      for (const proxy of proxies) await proxy.setMode('delay', WAIT_MS / 2);
      await sleep(2 * WAIT_MS);
      for (const proxy of proxies) await proxy.setMode('pass');
      await sleep(WAIT_MS);
    }),
  targets: [exactly('replaced', 0), nothingFails, ...SAFE]
};

/**
 * The steps of a Helm chart before a pod stops: pause writes, request a failover, and stop the old master after
 * +switch-master.
 * @type {Fault}
 */
const rollingUpdate = {
  id: 'rolling-update',
  title: 'a rolling update (CLIENT PAUSE 22000 WRITE, SENTINEL FAILOVER, SIGTERM)',
  load: { writers: 20, hashers: 2 },
  async inject(context) {
    const { deployment } = context;
    await deployment.master.cli('CLIENT', 'PAUSE', 22_000, 'WRITE');
    await deployment.failover();
    await heard(context, '+switch-master');
    deployment.master.kill('SIGTERM');
    return { reference: await announced(context) };
  },
  targets: [nothingFails, ...SAFE]
};

module.exports = { writesPaused, slowLine, rollingUpdate };
