'use strict';

// A failover starts and is aborted, so the old master stays.

const { setTimeout: sleep } = require('node:timers/promises');
const { SAFE } = require('../targets');
const { writesWithin } = require('../time-targets');
const { heard, minutesByDefault, portIn, withFailoverTimeouts } = require('./steps');

/** @typedef {import('../types').Fault} Fault */

const TARGETS = [writesWithin(100, "the leader's abort event"), ...SAFE];

/** @type {Fault} */
const noGoodReplica = {
  id: 'aborted-no-replica',
  title: 'the master hangs for a moment and no replica may be promoted (failover aborted)',
  against: 'abort',
  deployment: { args: ['replica-priority 0'], failoverTimeout: 3_000 },
  async inject(context) {
    const { master } = context.deployment;
    master.pause();
    await heard(context, '+elected-leader');
    master.resume();
    const reference = await heard(context, '-failover-abort-no-good-slave', 3_000);
    return { reference, firstWriteOn: 'same' };
  },
  targets: TARGETS
};

/** The replica resumes this long after the abort, and promotes itself although the Sentinels no longer want it. */
const LATE_MS = 300;

/** @type {Fault} */
const promotionTimeout = {
  id: 'aborted-timeout',
  title: 'planned failover, the selected replica hangs (failover aborted after its timeout)',
  against: 'abort',
  deployment: { failoverTimeout: 2_000 },
  unless: minutesByDefault,
  async inject(context) {
    const { deployment } = context;
    const { limit } = await withFailoverTimeouts(context, 1);
    const selected = heard(context, '+selected-slave');
    await deployment.failover();
    const event = await selected;
    const replica = event && deployment.nodes.find(({ port }) => port === portIn(event));
    replica?.pause();
    const reference = await heard(context, '-failover-abort-slave-timeout', limit);
    await sleep(LATE_MS);
    replica?.resume();
    return { reference, firstWriteOn: 'same' };
  },
  targets: TARGETS
};

module.exports = { noGoodReplica, promotionTimeout };
