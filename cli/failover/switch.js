'use strict';

const { handOver } = require('./hand-over');
const { denials, obstacles, obstaclesOf, planOf } = require('./look');
const { roleOf } = require('../shared/member');
const { bestMoment } = require('./moment');
const { Party } = require('./party');
const { preferring } = require('./preference');
const { until } = require('../shared/until');

/** @typedef {import('../shared/types').Facts} Facts */
/** @typedef {import('../shared/types').Finding} Finding */

/**
 * - `held`: this process holds the writes, and none is lost
 * - `coordinated`: Valkey holds them, and none is lost
 * - `plain`: nothing holds them
 * @typedef {'held' | 'coordinated' | 'plain'} Way
 */

/**
 * @typedef {object} Prepared
 * @property {import('./look').Plan} plan
 * @property {Party} party connected; whoever prepared it closes it
 * @property {Way} way
 * @property {string[]} denied why it is not `held`
 */

/**
 * @typedef {object} Outcome
 * @property {string} from address
 * @property {string} to address
 * @property {number} [waited] how long writes did, ms
 * @property {string[]} notes what is left to do
 */

/** @typedef {Omit<import('./hand-over').How, 'leader'>} How */

/**
 * The Sentinel reconfigures the other replicas, and the old master after eight seconds, which then copies
 * data.
 */
const SETTLED_LIMIT_MS = 15_000;
/** With COORDINATED, the old master waits for the replica, at most for the Sentinel's failover-timeout. */
const BY_SENTINEL_LIMIT_MS = 60_000;

/**
 * Checks whether a failover would lose data. Changes nothing.
 * @param {{facts: Facts, findings: Finding[], options: any}} report of the doctor; options of the app
 * @param {{to?: string, allowPlain?: boolean}} [wanted] `to`: address of the replica
 * @returns {Promise<{problems: string[], prepared?: Prepared}>} `prepared` if there are no problems
 */
async function prepare({ facts, findings, options }, { to, allowPlain } = {}) {
  const problems = obstacles(facts, findings);
  if (problems.length > 0) return { problems };
  const plan = planOf(facts);
  if (to !== undefined && !plan.replicas.includes(to)) {
    const what = to === plan.master ? 'the master already' : 'no replica that can be promoted';
    return { problems: [`${to} is ${what}. There are: ${plan.replicas.join(', ')}`] };
  }
  const party = new Party(plan.name, options);
  try {
    await party.connect(plan);
    const denied = [...plan.tooOld, ...(await denials(party))];
    problems.push(...(await obstaclesOf(party, plan, to)));
    const way = wayFor(plan, denied, to);
    if (way === 'plain' && !allowPlain) problems.push(...denied);
    if (problems.length === 0) return { problems, prepared: { plan, party, way, denied } };
  } catch (error) {
    problems.push(/** @type {Error} */ (error).message);
  }
  party.close();
  return { problems };
}

/** @param {import('./look').Plan} plan @param {string[]} denied @param {string} [to] @returns {Way} */
function wayFor({ coordinated }, denied, to) {
  if (denied.length === 0) return 'held';
  return coordinated && to === undefined ? 'coordinated' : 'plain';
}

/**
 * Lets the Sentinels do the failover alone. From Valkey 9 on, the old master can hold its writes by itself,
 * which needs no permissions on the nodes. But blocked commands such as BLPOP get an error, and clients
 * wait longer.
 * @param {Party} party
 * @param {string[]} words behind the name, `COORDINATED` or nothing
 * @param {import('./hand-over').How} how
 * @returns {Promise<{to: string}>} rejects if the master has remained the same
 */
async function bySentinel(party, words, { leader, tell }) {
  const { address } = party.master;
  await leader.client.call('sentinel', 'failover', party.name, ...words);
  tell(`${leader.address} was asked for a failover`);
  const to = await until(async () => {
    if (party.news.aborted) throw new Error(`the Sentinels gave up: ${party.news.aborted}`);
    const [named, ...others] = await party.named();
    return named !== address && others.every((other) => other === named) && named;
  }, BY_SENTINEL_LIMIT_MS);
  if (!to) throw new Error(`the Sentinels name no other master after ${BY_SENTINEL_LIMIT_MS / 1000} s`);
  tell(`all Sentinels name ${to}`);
  return { to };
}

/**
 * @param {Prepared} prepared
 * @param {How} how
 * @param {string[]} notes takes what is left to do
 * @returns {Promise<{to: string, waited?: number, loss?: string}>}
 */
async function change({ plan, party, way }, { to, ...how }, notes) {
  const { name, distance } = plan;
  // The best moment lasts a tenth of a second, which nobody hits from a distance.
  const leaderOf = (/** @type {import('../shared/member').Member[]} */ sentinels) =>
    distance > 0 ? sentinels[0] : bestMoment({ name, sentinels }, how);
  if (to !== undefined) {
    return preferring(party, { ...how, to, notes }, async (leader) => {
      await leaderOf([leader]);
      return handOver(party, plan, { ...how, to, leader });
    });
  }
  const leader = await leaderOf(party.sentinels);
  if (way === 'held') return handOver(party, plan, { ...how, leader });
  return bySentinel(party, way === 'coordinated' ? ['coordinated'] : [], { ...how, leader });
}

/**
 * @param {Prepared} prepared
 * @param {How} how
 * @returns {Promise<Outcome>} rejects if the master has remained the same
 */
async function carryOut(prepared, how) {
  const { party } = prepared;
  /** @type {string[]} */
  const notes = [];
  const { loss, ...outcome } = await change(prepared, how, notes).catch((error) => {
    throw new Error([error.message, ...notes].join('\n'));
  });
  if (loss) notes.push(`Acknowledged writes may be lost: ${loss}.`);
  const { address: from, client } = party.master;
  const isSettled = async () => (await roleOf(party.master)).linked && (await party.isOver());
  const seen = await until(
    async () => ((await isSettled()) && 'settled') || (client.status !== 'ready' && 'gone'),
    SETTLED_LIMIT_MS
  );
  if (seen !== 'settled') {
    notes.push(`${from} does not follow ${outcome.to} yet: stop no other node before it does.`);
  }
  return { from, ...outcome, notes };
}

/**
 * A failover must not stop halfway, so neither Ctrl-C nor a closed terminal ends this process.
 * @returns {AbortSignal} aborted by what would have ended this process
 */
function stayAlive() {
  const end = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => end.abort());
  // Nor does an output that nobody reads.
  for (const stream of [process.stdout, process.stderr]) {
    stream.removeAllListeners('error');
    stream.on('error', () => {});
  }
  return end.signal;
}

module.exports = { carryOut, prepare, stayAlive };
