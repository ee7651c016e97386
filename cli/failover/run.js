'use strict';

// Carries out a prepared failover.

const { TIMEOUT_MS: CONNECT_TIMEOUT_MS } = require('../connection/dial');
const { roleOf } = require('../connection/instance');
const { until } = require('../shared/until');
const { unfinishedFailover } = require('./leader');
const { describeAgreement, describeLoss, describeLostMaster, joinSentences } = require('./messages');
const { withPreferredReplica } = require('./replica-priority');
const { waitForStart } = require('./start');
const { switchOver } = require('./switchover');

/** @import { Instance } from '../connection/instance' */
/** @import { Prepared } from './prepare' */
/** @import { Topology } from './topology' */

/**
 * @typedef {object} Outcome
 * @property {string} from the old master's address
 * @property {string} to the new master's address
 * @property {number} [waited] how long writes were paused, in ms
 * @property {string} [loss] why acknowledged writes may be lost; `notes` has it too
 * @property {boolean} isMasterLost whether the new master no longer confirms its role; `notes` has it too
 * @property {string[]} notes what the operator still has to do or know
 */

/** @typedef {Omit<import('./switchover').Context, 'leader' | 'notes'>} Context */

/** Without a pause, a Sentinel demotes the old master after eight seconds. That node then resynchronizes. */
const STABLE_TIMEOUT_MS = 15_000;
/** With COORDINATED, the old master waits for the replica, at most for the Sentinel's failover-timeout. */
const BY_SENTINEL_TIMEOUT_MS = 60_000;
/** Long enough to ask a node again after a lost reply. */
const ROLE_TIMEOUT_MS = 1000;

/**
 * Leaves the failover to the Sentinels. From Valkey 9 on, the old master can pause its own writes, which
 * needs no permissions on the nodes. But blocked commands such as BLPOP get an error, and the pause is longer.
 * @param {Topology} topology
 * @param {string[]} flags `COORDINATED`, or nothing
 * @param {import('./switchover').Context} context
 * @returns {Promise<{to: string}>} rejects if no new master is confirmed
 */
async function bySentinel(topology, flags, { leader, log }) {
  const { address } = topology.master;
  await leader.client.call('sentinel', 'failover', topology.name, ...flags);
  log(`${leader.address} has started the failover`);

  const masters = await until(async () => {
    if (topology.events.aborted)
      throw new Error(`the Sentinels aborted the failover: ${topology.events.aborted}`);
    const reported = await topology.reportedMasters();
    return new Set(reported).size === 1 && reported[0] !== address ? reported : undefined;
  }, BY_SENTINEL_TIMEOUT_MS);
  if (!masters)
    throw new Error(`the Sentinels report no new master after ${BY_SENTINEL_TIMEOUT_MS / 1000} s`);

  log(describeAgreement(masters, topology));
  return { to: masters[0] };
}

/**
 * @param {Prepared} prepared
 * @param {Context} context
 * @param {string[]} notes receives what the operator still has to do
 * @returns {Promise<{to: string, waited?: number, loss?: string}>}
 */
async function changeMaster(prepared, context, notes) {
  const { plan, topology, mode } = prepared;
  const { to } = context;

  const failOver = async (/** @type {Instance[]} */ sentinels) => {
    const leader = await waitForStart(prepared, sentinels, context);
    // The events so far belong to other failovers.
    topology.events = {};
    const attempt = { ...context, leader, notes };
    try {
      if (mode === 'held') return await switchOver(topology, plan, attempt);
      return await bySentinel(topology, mode === 'coordinated' ? ['coordinated'] : [], attempt);
    } catch (error) {
      // INPROG refers to a failover that this process has not started.
      const isOwn = /** @type {any} */ (error).code !== 'INPROG';
      if (isOwn) notes.push(...(await unfinishedFailover(topology, leader)));
      throw error;
    }
  };

  if (to === undefined) return failOver(topology.sentinels);
  return withPreferredReplica(topology, { ...context, to, notes }, (leader) => failOver([leader]));
}

/**
 * @param {Prepared} prepared
 * @param {Context} context
 * @returns {Promise<Outcome>} rejects if no new master is confirmed
 */
async function execute(prepared, context) {
  const { topology } = prepared;
  /** @type {string[]} */
  const notes = [];
  const outcome = await changeMaster(prepared, context, notes).catch((error) => {
    throw new Error(joinSentences([error.message, ...notes]));
  });
  if (outcome.loss) notes.push(describeLoss(outcome.loss));
  if (context.to !== undefined && context.to !== outcome.to)
    notes.push(`The Sentinels have promoted ${outcome.to} instead of ${context.to}.`);

  // Wait until the old master replicates from the new one, unless it is down. A lost connection alone does not show
  // that, because a Sentinel closes the connections of a node that it reconfigures.
  const { address: from, client } = topology.master;
  let isStable = false;
  let connectedAt = performance.now();
  await until(async () => {
    isStable = (await roleOf(topology.master)).linked && (await topology.isStable(outcome.to));
    if (client.status === 'ready') connectedAt = performance.now();
    const isOldMasterDown = performance.now() - connectedAt > CONNECT_TIMEOUT_MS;
    return isStable || isOldMasterDown;
  }, STABLE_TIMEOUT_MS);

  let isMasterLost = false;
  if (!isStable) {
    const [promoted] = topology.candidates(outcome.to);
    const isMaster = async () => (await roleOf(promoted)).role === 'master';
    isMasterLost = promoted !== undefined && !(await until(isMaster, ROLE_TIMEOUT_MS));
    if (isMasterLost) notes.push(describeLostMaster(outcome.to));
    else notes.push(`${from} does not replicate from ${outcome.to} yet. Stop no other node until it does.`);
  }
  return { from, ...outcome, isMasterLost, notes };
}

module.exports = { execute };
