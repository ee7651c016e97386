'use strict';

// The network drops packets without closing any connection.

const { setTimeout: sleep } = require('node:timers/promises');
const { until } = require('../../../scripts/workload/clock');
const { SAFE, UNPLANNED, atMost, writesWithin } = require('../targets');
const { announced, isolate, oldMasterDemoted } = require('./steps');

/** @typedef {import('../types').Fault} Fault */
/** @typedef {import('../types').FaultContext} FaultContext */
/** @typedef {import('../../../scripts/servers/chaos-proxy').ChaosProxy} ChaosProxy */

const CUT_MS = 3_000;

/**
 * Waits for a new connection attempt, which shows that the client has detected the fault.
 * @param {ChaosProxy[]} proxies
 * @param {number} since
 * @returns {Promise<number | null>} ms after the cut
 */
async function detection(proxies, since) {
  const before = proxies.map(({ accepted }) => accepted);
  const seen = await until(() => proxies.some(({ accepted }, i) => accepted > before[i]), CUT_MS);
  return seen ? performance.now() - since : null;
}

/** @type {Fault} */
const cutClient = {
  id: 'cut-client',
  title: 'the apps are cut off from all nodes and Sentinels for 3 s (no RST)',
  against: 'end of the cut',
  proxied: true,
  load: { writers: 20, hashers: 2 },
  async inject({ proxies, sentinelProxies, faultAt }) {
    const nodes = [...proxies.values()];
    const all = [...nodes, ...sentinelProxies.values()];
    for (const proxy of all) await proxy.setMode('swallow');
    const detected = detection(nodes, faultAt);
    await sleep(CUT_MS);
    for (const proxy of all) await proxy.setMode('pass');
    const reference = { at: performance.now() };
    return { reference, firstWriteOn: 'same', extras: { 'detected (ms)': await detected } };
  },
  targets: [atMost('detected (ms)', 1_500), writesWithin(1_000), ...SAFE]
};

/** @type {Fault} */
const cutMaster = {
  id: 'cut-master',
  title: 'the master is cut off from all other hosts and later returns (no RST)',
  appUser: true,
  proxied: true,
  load: { writers: 20, hashers: 2 },
  async inject(context) {
    const { deployment, proxies, faultAt } = context;
    const proxy = /** @type {ChaosProxy} */ (proxies.get(deployment.master.port));
    await proxy.setMode('swallow');
    const heal = await isolate(deployment);
    const detected = detection([proxy], faultAt);
    const reference = await announced(context);
    await sleep(1_000);
    await heal();
    await proxy.setMode('pass');
    await oldMasterDemoted(context);
    return { reference, extras: { 'detected (ms)': await detected } };
  },
  targets: [atMost('detected (ms)', 1_500), writesWithin(0), ...UNPLANNED]
};

module.exports = { cutClient, cutMaster };
