'use strict';

// The old master acknowledges writes that no replica receives.

const { setTimeout: sleep } = require('node:timers/promises');
const {
  UNPLANNED,
  inOrder,
  nothingFails,
  nothingLost,
  nothingTwice,
  nothingUnsettled
} = require('../targets');
const { announced, isolate, oldMasterDemoted } = require('./steps');

/** @typedef {import('../types').Fault} Fault */
/** @typedef {import('../types').FaultContext} FaultContext */

const LAG_MS = 300;
const PARTITION_MS = 5_000;
const RECOVERY_MS = 1_500;

/** @param {FaultContext} context */
async function delayReplicas(context) {
  await context.deployment.delayReplication(LAG_MS);
  await sleep(2 * LAG_MS);
  context.faultAt = performance.now();
}

/** @type {Fault} */
const lagKill = {
  id: 'lag-kill',
  title: `the replicas lag by ${LAG_MS} ms and the master is killed`,
  async inject(context) {
    await delayReplicas(context);
    context.deployment.master.kill();
    return { reference: await announced(context) };
  },
  targets: UNPLANNED
};

/** @type {Fault} */
const lagKillWithWait = {
  ...lagKill,
  id: 'lag-kill-wait',
  title: `${lagKill.title}, with waitReplicas: 1`,
  options: { waitReplicas: 1 },
  targets: [nothingLost, inOrder, nothingTwice, nothingUnsettled]
};

/** @type {Fault} */
const lagPlanned = {
  id: 'lag-planned',
  title: `the replicas lag by ${LAG_MS} ms in a planned failover`,
  async inject(context) {
    await delayReplicas(context);
    await context.deployment.failover();
    const reference = await announced(context);
    await oldMasterDemoted(context);
    return { reference };
  },
  // The promoted replica lacks writes that were acknowledged before the failover began.
  targets: [nothingFails, ...UNPLANNED]
};

/** @type {Fault} */
const zone = {
  id: 'zone',
  title: `the master and one app are cut off from the rest for ${PARTITION_MS / 1000} s`,
  proxied: true,
  separateRoutes: true,
  appUser: true,
  async inject(context) {
    const { deployment, proxies, sentinelProxies, peerRoutes } = context;
    const { port } = deployment.master;
    const cut = [
      ...[...proxies.values(), ...sentinelProxies.values()].filter(({ target }) => target.port !== port),
      ...[...peerRoutes.proxies.values()].filter(({ target }) => target.port === port)
    ];
    for (const proxy of cut) await proxy.setMode('swallow');
    const heal = await isolate(deployment);
    await sleep(PARTITION_MS);
    await heal();
    for (const proxy of cut) await proxy.setMode('pass');
    await sleep(RECOVERY_MS);
    return {};
  },
  targets: UNPLANNED
};

module.exports = { lagKill, lagKillWithWait, lagPlanned, zone };
