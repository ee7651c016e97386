'use strict';

// The master becomes a replica. It rejects writes, but keeps its connections open.

const { SAFE, nothingFails } = require('../targets');
const { staleAtMost } = require('../time-targets');
const { announced, oldMasterDemoted } = require('./steps');

/** @typedef {import('../types').Fault} Fault */
/** @typedef {import('../types').FaultContext} FaultContext */

/**
 * Sends REPLICAOF directly to the master, and only then asks the Sentinels for a failover.
 * @param {FaultContext} context
 */
async function demoteByHand(context) {
  const { deployment } = context;
  await deployment.master.cli('REPLICAOF', deployment.replicas[0].host, deployment.replicas[0].port);
  await deployment.failover();
  const reference = await announced(context);
  await oldMasterDemoted(context);
  return { reference };
}

/** @type {Fault} */
const inPlace = {
  id: 'in-place',
  title: 'the master is made a replica in place (REPLICAOF), another one is promoted',
  load: { writers: 20, readers: 2, hashers: 2 },
  inject: demoteByHand,
  targets: [nothingFails, staleAtMost(500), ...SAFE]
};

/** @type {Fault} */
const transactions = {
  id: 'transactions',
  title: 'the master is made a replica during MULTI ... EXEC (READONLY, EXECABORT)',
  load: { writers: 0, transactions: 20 },
  inject: demoteByHand,
  targets: [nothingFails, ...SAFE]
};

module.exports = { inPlace, transactions };
