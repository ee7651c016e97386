'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { lags } = require('./look');
const { follow, replicationOf, roleOf } = require('../shared/member');
const { Pause } = require('./pause');
const { standBy } = require('./stand-by');
const { until } = require('../shared/until');

/** @typedef {import('./party').Party} Party */
/** @typedef {import('../shared/member').Member} Member */

/** A Sentinel begins the failover at the next tick of its timer, every 100 ms. */
const CHOICE_LIMIT_MS = 2000;
/**
 * Clients of this package hold their writes when they hear that a replica is selected. If writes stopped
 * before that, they would consider the master hung. The promotion follows about 150 ms later.
 */
const HEAD_START_MS = 15;
const PROMOTION_LIMIT_MS = 1500;
/**
 * The promoted node closes its connections. The leading Sentinel connects again within a second, reads its
 * role once a second, and then tells the others. A busy machine needs longer.
 */
const AGREEMENT_LIMIT_MS = 5000;
const RETIREMENT_LIMIT_MS = 3000;
/** Usually a second. The Sentinel waits for the other replicas, which may have to copy all data. */
const COMPLETION_LIMIT_MS = 2500;
/** What distant servers get on top of a limit: enough for a connection with TLS, a login and a question. */
const ROUND_TRIPS = 8;

/** The promoted node lacks writes that the old master has acknowledged. */
class MissingWrites extends Error {}

/**
 * @param {Party} party
 * @returns {Promise<Member>} the replica that will be promoted
 */
async function choice(party) {
  const { news, replicas } = party;
  await until(() => news.chosen ?? news.aborted, CHOICE_LIMIT_MS);
  if (!news.chosen) throw new Error(`the Sentinels chose no replica: ${news.aborted ?? 'no answer'}`);
  // What Sentinels know of a replica is up to ten seconds old, so they may choose one that seemed unable.
  return replicas.find(({ address }) => address === news.chosen) ?? party.joinNode(news.chosen);
}

/**
 * @param {Member} chosen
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
  }, PROMOTION_LIMIT_MS + slack);
  if (seen.role !== 'master') throw new Error(`${address} was chosen, but has not become the master`);
  // Where it left the old master. Its offset of now also counts what it has been sent since.
  const next = await until(async () => (await replicationOf(chosen)).second_repl_offset, PROMOTION_LIMIT_MS);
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
 * @param {Party} party
 * @param {Member} chosen
 * @param {number} minReplicas without which it refuses writes
 * @param {number} slack ms
 */
async function agreement(party, chosen, minReplicas, slack) {
  const isOnly = (/** @type {string[]} */ masters) =>
    masters.length > 0 && masters.every((address) => address === chosen.address);
  const agreed = await until(async () => isOnly(await party.named()), AGREEMENT_LIMIT_MS + slack);
  if (!agreed) throw new Error(`the Sentinels do not confirm that ${chosen.address} is the master`);
  await until(async () => {
    const { min_slaves_good_slaves: good = 0 } = await replicationOf(chosen);
    return Number(good) >= minReplicas && isOnly(await party.listed());
  }, COMPLETION_LIMIT_MS + slack);
}

/**
 * If the old master is down, the Sentinels do this when it returns.
 * @param {Member} master
 * @param {Member} successor
 */
async function retire(master, successor) {
  const isDone = () => follow(master, successor).catch(() => false);
  await until(isDone, RETIREMENT_LIMIT_MS);
}

/**
 * @typedef {object} How
 * @property {Member} leader the Sentinel that is asked
 * @property {string} [to] address of the replica that is wanted
 * @property {(step: string) => void} tell
 * @property {AbortSignal} signal ends what may be ended: not the failover itself
 */

/**
 * Makes a replica the master, in an order in which no client loses a write.
 * @param {Party} party
 * @param {import('./look').Plan} plan
 * @param {How} how
 * @returns {Promise<{to: string, waited: number, loss?: string}>} rejects if the master has remained the same
 */
async function handOver(party, plan, { leader, to, tell, signal }) {
  const { minReplicas, failoverTimeout, distance } = plan;
  const slack = ROUND_TRIPS * distance;
  const { master, news } = party;
  const pause = new Pause(master);
  /** @type {Member | undefined} */
  let chosen;
  let loss;
  let offset = Number.NaN;
  try {
    if (distance > 0) {
      if (!(await pause.begin())) throw new Error(`${master.address} does not confirm that its writes wait`);
      tell(`writes wait at ${master.address}`);
      ({ offset } = await roleOf(master));
      const [lag] = await lags(party, plan, to);
      if (lag) throw new Error(lag);
    }
    await leader.client.call('sentinel', 'failover', party.name);
    tell(`${leader.address} was asked for a failover`);
    if (distance === 0) {
      await until(() => news.choosing || news.aborted, CHOICE_LIMIT_MS);
      await sleep(HEAD_START_MS);
      await pause.begin();
      tell(`writes wait at ${master.address}`);
      ({ offset } = await roleOf(master));
    }
    chosen = await choice(party);
    loss = await promotion(chosen, offset, slack);
    tell(loss ?? `${chosen.address} is master, and has all writes`);
    await agreement(party, chosen, minReplicas, slack);
    tell(`all Sentinels name ${chosen.address}`);
  } catch (error) {
    if (!chosen) {
      await pause.end();
      throw error;
    }
    tell(/** @type {Error} */ (error).message);
    if (!(await standBy(party, { chosen, pause, limit: failoverTimeout, tell, signal }))) throw error;
    if (error instanceof MissingWrites) loss = error.message;
  }
  await retire(master, chosen);
  await pause.end();
  tell(`${master.address} is its replica; all clients go to ${chosen.address}`);
  return { to: chosen.address, waited: pause.lasted, loss };
}

module.exports = { handOver };
