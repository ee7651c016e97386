'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { laggingReplicas } = require('./preflight');
const { follow, replicationOf, roleOf } = require('../shared/instance');
const { Pause } = require('./pause');
const { rollBack } = require('./rollback');
const { until } = require('../shared/until');

/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../shared/instance').Instance} Instance */

/** A Sentinel begins the failover at the next tick of its timer, every 100 ms. */
const CHOICE_TIMEOUT_MS = 2000;
/**
 * Clients of this package hold their writes when they hear that a replica is selected. If writes stopped
 * before that, they would consider the master hung. The promotion follows about 150 ms later.
 */
const HEAD_START_MS = 15;
const PROMOTION_TIMEOUT_MS = 1500;
/**
 * The promoted node closes its connections. The leading Sentinel connects again within a second, reads its
 * role once a second, and then tells the others. A busy machine needs longer.
 */
const AGREEMENT_TIMEOUT_MS = 5000;
const RETIREMENT_TIMEOUT_MS = 3000;
/** Usually a second. The Sentinel waits for the other replicas, which may have to copy all data. */
const COMPLETION_TIMEOUT_MS = 2500;
/** What distant servers get on top of a limit: enough for a connection with TLS, a login and a question. */
const ROUND_TRIPS = 8;

/** The promoted node lacks writes that the old master has acknowledged. */
class MissingWrites extends Error {}

/**
 * @param {Topology} topology
 * @returns {Promise<Instance>} the replica that will be promoted
 */
async function choice(topology) {
  const { events, replicas } = topology;
  await until(() => events.chosen ?? events.aborted, CHOICE_TIMEOUT_MS);
  if (!events.chosen) throw new Error(`the Sentinels chose no replica: ${events.aborted ?? 'no answer'}`);
  // What Sentinels know of a replica is up to ten seconds old, so they may choose one that seemed unable.
  return replicas.find(({ address }) => address === events.chosen) ?? topology.joinNode(events.chosen);
}

/**
 * @param {Instance} chosen
 * @param {number} offset of the old master since its writes wait
 * @param {number} slack ms
 * @returns {Promise<string | undefined>} what it lacks, if this process was too slow with the pause
 */
async function promotion(chosen, offset, slack) {
  const { address } = chosen;
  let seen = await roleOf(chosen);
  await until(async () => {
    if (seen.role !== 'master') seen = await roleOf(chosen);
    return seen.role === 'master';
  }, PROMOTION_TIMEOUT_MS + slack);
  if (seen.role !== 'master') throw new Error(`${address} was chosen, but has not become the master`);
  // Where it left the old master. Its offset of now also counts what it has been sent since.
  const next = await until(
    async () => (await replicationOf(chosen)).second_repl_offset,
    PROMOTION_TIMEOUT_MS
  );
  const missing = offset - (Number(next) - 1);
  if (missing <= 0) return undefined;
  const text = Number.isNaN(missing)
    ? `it is not known whether ${address} has all writes`
    : `${address} was promoted without the last ${missing} bytes of the master`;
  // It has taken more than it lacks, so going back would lose more.
  if (seen.offset >= offset) return text;
  throw new MissingWrites(text);
}

/**
 * Clients may ask any Sentinel, so all must name the new master before the old one closes its connections.
 * @param {Topology} topology
 * @param {Instance} chosen
 * @param {number} minReplicas without which it refuses writes
 * @param {number} slack ms
 */
async function agreement(topology, chosen, minReplicas, slack) {
  const isOnly = (/** @type {string[]} */ masters) =>
    masters.length > 0 && masters.every((address) => address === chosen.address);
  const agreed = await until(
    async () => isOnly(await topology.reportedMasters()),
    AGREEMENT_TIMEOUT_MS + slack
  );
  if (!agreed) throw new Error(`the Sentinels do not confirm that ${chosen.address} is the master`);
  await until(async () => {
    const { min_slaves_good_slaves: good = 0 } = await replicationOf(chosen);
    return Number(good) >= minReplicas && isOnly(await topology.listedMasters());
  }, COMPLETION_TIMEOUT_MS + slack);
}

/**
 * If the old master is down, the Sentinels do this when it returns.
 * @param {Instance} master
 * @param {Instance} successor
 */
async function retire(master, successor) {
  const isDone = () => follow(master, successor).catch(() => false);
  await until(isDone, RETIREMENT_TIMEOUT_MS);
}

/**
 * @typedef {object} Context
 * @property {Instance} leader the Sentinel that is asked
 * @property {string} [to] address of the replica that is wanted
 * @property {(step: string) => void} log
 * @property {AbortSignal} signal ends what may be ended: not the failover itself
 */

/**
 * Makes a replica the master, in an order in which no client loses a write.
 * @param {Topology} topology
 * @param {import('./preflight').Plan} plan
 * @param {Context} context
 * @returns {Promise<{to: string, waited: number, loss?: string}>} rejects if the master has remained the same
 */
async function switchOver(topology, plan, { leader, to, log, signal }) {
  const { minReplicas, failoverTimeout, distance } = plan;
  const slack = ROUND_TRIPS * distance;
  const { master, events } = topology;
  const pause = new Pause(master);
  /** @type {Instance | undefined} */
  let chosen;
  let loss;
  let offset = Number.NaN;
  try {
    if (distance > 0) {
      if (!(await pause.begin())) throw new Error(`${master.address} does not confirm that its writes wait`);
      log(`writes wait at ${master.address}`);
      ({ offset } = await roleOf(master));
      const [lag] = await laggingReplicas(topology, plan, to);
      if (lag) throw new Error(lag);
    }
    await leader.client.call('sentinel', 'failover', topology.name);
    log(`${leader.address} was asked for a failover`);
    if (distance === 0) {
      await until(() => events.choosing || events.aborted, CHOICE_TIMEOUT_MS);
      await sleep(HEAD_START_MS);
      await pause.begin();
      log(`writes wait at ${master.address}`);
      ({ offset } = await roleOf(master));
    }
    chosen = await choice(topology);
    loss = await promotion(chosen, offset, slack);
    log(loss ?? `${chosen.address} is master, and has all writes`);
    await agreement(topology, chosen, minReplicas, slack);
    log(`all Sentinels name ${chosen.address}`);
  } catch (error) {
    if (!chosen) {
      await pause.end();
      throw error;
    }
    log(/** @type {Error} */ (error).message);
    if (!(await rollBack(topology, { chosen, pause, limit: failoverTimeout, log, signal }))) throw error;
    if (error instanceof MissingWrites) loss = error.message;
  }
  await retire(master, chosen);
  await pause.end();
  log(`${master.address} is its replica; all clients go to ${chosen.address}`);
  return { to: chosen.address, waited: pause.lasted, loss };
}

module.exports = { switchOver };
