'use strict';

const { bySentinel } = require('./by-sentinel');
const { handOver } = require('./hand-over');
const { denials, obstacles, obstaclesOf, planOf } = require('./look');
const { roleOf } = require('./member');
const { bestMoment } = require('./moment');
const { Party } = require('./party');
const { preferring } = require('./preference');
const { until } = require('./until');

/** @typedef {import('../doctor/types').Facts} Facts */
/** @typedef {import('../doctor/types').Finding} Finding */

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
 * @param {Prepared} prepared
 * @param {How} how
 * @returns {Promise<{outcome: {to: string, waited?: number, loss?: string}, notes: string[]}>}
 */
async function change({ plan, party, way }, { to, ...how }) {
  const { name, distance } = plan;
  // The best moment lasts a tenth of a second, which nobody hits from a distance.
  const leaderOf = (/** @type {import('./member').Member[]} */ sentinels) =>
    distance > 0 ? sentinels[0] : bestMoment({ name, sentinels }, how);
  if (to !== undefined) {
    return preferring(party, { ...how, to }, async (leader) => {
      await leaderOf([leader]);
      return handOver(party, plan, { ...how, to, leader });
    });
  }
  const leader = await leaderOf(party.sentinels);
  const outcome =
    way === 'held'
      ? await handOver(party, plan, { ...how, leader })
      : await bySentinel(party, way === 'coordinated' ? ['coordinated'] : [], { ...how, leader });
  return { outcome, notes: [] };
}

/**
 * @param {Prepared} prepared
 * @param {How} how
 * @returns {Promise<Outcome>} rejects if the master has remained the same
 */
async function carryOut(prepared, how) {
  const { party } = prepared;
  const {
    outcome: { loss, ...outcome },
    notes
  } = await change(prepared, how);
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

module.exports = { carryOut, prepare };
