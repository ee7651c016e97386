'use strict';

// A failover stalls because the leading Sentinel or the selected replica hangs. This client holds its writes for that
// time and loses none. ioredis runs next to it for comparison.

const { setTimeout: sleep } = require('node:timers/promises');
const { startBaseline, stopBaseline } = require('../baseline-clients');
const { SAFE, nothingFails } = require('../targets');
const { LONG_SWITCH_MS, holdsForPromotion, noWorseThanIoredis } = require('../time-targets');
const { announced, heard, oldMasterDemoted, portIn } = require('./steps');
const { coordinated } = require('./planned');

/** @typedef {import('../types').Fault} Fault */
/** @typedef {import('../types').FaultContext} FaultContext */
/** @typedef {import('../../../scripts/servers/redis-server').RedisServer} RedisServer */

/**
 * @param {string} id
 * @param {string} title
 * @param {(players: {leader?: RedisServer, replica?: RedisServer}) => RedisServer | undefined} who hangs
 * @param {number} duration ms
 * @param {Partial<Fault> & {failover?: string[]}} [changes]
 * @returns {Fault}
 */
const stalled = (id, title, who, duration, { failover = [], ...changes } = {}) => ({
  id,
  title: `${title} for ${duration / 1_000} s before the promotion`,
  load: { writers: 5 },
  async inject(context) {
    const { deployment } = context;
    const baseline = await startBaseline(context);
    const selection = heard(context, '+selected-slave');
    await deployment.sentinels[0].cli('SENTINEL', 'FAILOVER', deployment.name, ...failover);
    const event = await selection;
    const hung = who({
      leader: deployment.sentinels.find(({ port }) => port === event?.sentinel),
      replica: deployment.nodes.find(({ port }) => event && port === portIn(event))
    });
    if (!hung) throw new Error('nothing was selected');
    hung.pause();
    await sleep(duration);
    hung.resume();
    const reference = await announced(context);
    await oldMasterDemoted(context);
    return { reference, extras: await stopBaseline(context, baseline) };
  },
  targets: [holdsForPromotion(LONG_SWITCH_MS), nothingFails, ...SAFE],
  ...changes
});

const leaderStalls = stalled(
  'leader-stalls',
  'planned failover, the leading Sentinel hangs',
  ({ leader }) => leader,
  1_000
);

const replicaStalls = stalled(
  'replica-stalls',
  'planned failover, the selected replica hangs',
  ({ replica }) => replica,
  1_500
);

/** The old master keeps writes waiting until the replica has caught up. */
const coordinatedLag = stalled(
  'coordinated-lag',
  'coordinated failover, the selected replica hangs',
  ({ replica }) => replica,
  5_000,
  {
    failover: ['COORDINATED'],
    unless: coordinated.unless,
    targets: [noWorseThanIoredis, nothingFails, ...SAFE]
  }
);

module.exports = { leaderStalls, replicaStalls, coordinatedLag };
