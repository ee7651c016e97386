'use strict';

// Failovers in which a write needs a replica. The new master has none at first, and for five more seconds if the
// replicas need a full resynchronization and `repl-diskless-sync-delay` has its default.

const { SAFE, UNPLANNED, nothingFails, nothingLost } = require('../targets');
const { kill } = require('./master-lost');
const { planned } = require('./planned');

/** @typedef {import('../types').Fault} Fault */

const WAIT = { options: { waitReplicas: 1 } };
const MINIMUM = { cluster: { args: ['min-replicas-to-write 1', 'min-replicas-max-lag 10'] } };

/** @type {Fault[]} */
const faults = [
  {
    ...planned,
    ...WAIT,
    id: 'planned-wait',
    title: 'a planned failover, with waitReplicas: 1',
    targets: [nothingFails, ...SAFE]
  },
  {
    ...planned,
    ...MINIMUM,
    id: 'planned-min-replicas',
    title: 'a planned failover, with min-replicas-to-write 1',
    targets: [nothingFails, ...SAFE]
  },
  {
    ...kill,
    ...WAIT,
    id: 'kill-wait',
    title: 'the master is killed, with waitReplicas: 1',
    targets: [nothingLost, ...UNPLANNED]
  },
  {
    ...kill,
    ...MINIMUM,
    id: 'kill-min-replicas',
    title: 'the master is killed, with min-replicas-to-write 1',
    targets: UNPLANNED
  }
];

module.exports = { faults };
