'use strict';

const { switchOver } = require('./switchover');
const { unavailableCommands, blockingFindings, readinessProblems, planOf } = require('./preflight');
const { roleOf } = require('../shared/instance');
const { waitForBestStart } = require('./timing');
const { Topology } = require('./topology');
const { withPreferredReplica } = require('./replica-priority');
const { until } = require('../shared/until');

/** @typedef {import('../shared/types').Facts} Facts */
/** @typedef {import('../shared/types').Finding} Finding */

/**
 * - `held`: this process holds the writes, and none is lost
 * - `coordinated`: Valkey holds them, and none is lost
 * - `plain`: nothing holds them
 * @typedef {'held' | 'coordinated' | 'plain'} Mode
 */

/**
 * @typedef {object} Prepared
 * @property {import('./preflight').Plan} plan
 * @property {Topology} topology connected; whoever prepared it closes it
 * @property {Mode} mode
 * @property {string[]} denied why it is not `held`
 */

/**
 * @typedef {object} Outcome
 * @property {string} from address
 * @property {string} to address
 * @property {number} [waited] how long writes did, ms
 * @property {string[]} notes what is left to do
 */

/** @typedef {Omit<import('./switchover').Context, 'leader'>} Context */

/**
 * The Sentinel reconfigures the other replicas, and the old master after eight seconds, which then copies
 * data.
 */
const SETTLED_TIMEOUT_MS = 15_000;
/** With COORDINATED, the old master waits for the replica, at most for the Sentinel's failover-timeout. */
const BY_SENTINEL_TIMEOUT_MS = 60_000;

/**
 * Checks whether a failover would lose data. Changes nothing.
 * @param {{facts: Facts, findings: Finding[], options: any}} report of the doctor; options of the app
 * @param {{to?: string, allowPlain?: boolean}} [wanted] `to`: address of the replica
 * @returns {Promise<{problems: string[], prepared?: Prepared}>} `prepared` if there are no problems
 */
async function prepare({ facts, findings, options }, { to, allowPlain } = {}) {
  const problems = blockingFindings(facts, findings);
  if (problems.length > 0) return { problems };
  const plan = planOf(facts);
  if (to !== undefined && !plan.replicas.includes(to)) {
    const what = to === plan.master ? 'the master already' : 'no replica that can be promoted';
    return { problems: [`${to} is ${what}. There are: ${plan.replicas.join(', ')}`] };
  }
  const topology = new Topology(plan.name, options);
  try {
    await topology.connect(plan);
    const denied = [...plan.tooOld, ...(await unavailableCommands(topology))];
    problems.push(...(await readinessProblems(topology, plan, to)));
    const mode = modeFor(plan, denied, to);
    if (mode === 'plain' && !allowPlain) problems.push(...denied);
    if (problems.length === 0) return { problems, prepared: { plan, topology, mode, denied } };
  } catch (error) {
    problems.push(/** @type {Error} */ (error).message);
  }
  topology.close();
  return { problems };
}

/** @param {import('./preflight').Plan} plan @param {string[]} denied @param {string} [to] @returns {Mode} */
function modeFor({ coordinated }, denied, to) {
  if (denied.length === 0) return 'held';
  return coordinated && to === undefined ? 'coordinated' : 'plain';
}

/**
 * Lets the Sentinels do the failover alone. From Valkey 9 on, the old master can hold its writes by itself,
 * which needs no permissions on the nodes. But blocked commands such as BLPOP get an error, and clients
 * wait longer.
 * @param {Topology} topology
 * @param {string[]} words behind the name, `COORDINATED` or nothing
 * @param {import('./switchover').Context} context
 * @returns {Promise<{to: string}>} rejects if the master has remained the same
 */
async function bySentinel(topology, words, { leader, log }) {
  const { address } = topology.master;
  await leader.client.call('sentinel', 'failover', topology.name, ...words);
  log(`${leader.address} was asked for a failover`);
  const to = await until(async () => {
    if (topology.events.aborted) throw new Error(`the Sentinels gave up: ${topology.events.aborted}`);
    const [named, ...others] = await topology.reportedMasters();
    return named !== address && others.every((other) => other === named) && named;
  }, BY_SENTINEL_TIMEOUT_MS);
  if (!to) throw new Error(`the Sentinels name no other master after ${BY_SENTINEL_TIMEOUT_MS / 1000} s`);
  log(`all Sentinels name ${to}`);
  return { to };
}

/**
 * @param {Prepared} prepared
 * @param {Context} context
 * @param {string[]} notes takes what is left to do
 * @returns {Promise<{to: string, waited?: number, loss?: string}>}
 */
async function change({ plan, topology, mode }, { to, ...context }, notes) {
  const { name, distance } = plan;
  // The best moment lasts a tenth of a second, which nobody hits from a distance.
  const leaderOf = (/** @type {import('../shared/instance').Instance[]} */ sentinels) =>
    distance > 0 ? sentinels[0] : waitForBestStart({ name, sentinels }, context);
  if (to !== undefined) {
    return withPreferredReplica(topology, { ...context, to, notes }, async (leader) => {
      await leaderOf([leader]);
      return switchOver(topology, plan, { ...context, to, leader });
    });
  }
  const leader = await leaderOf(topology.sentinels);
  if (mode === 'held') return switchOver(topology, plan, { ...context, leader });
  return bySentinel(topology, mode === 'coordinated' ? ['coordinated'] : [], { ...context, leader });
}

/**
 * @param {Prepared} prepared
 * @param {Context} context
 * @returns {Promise<Outcome>} rejects if the master has remained the same
 */
async function execute(prepared, context) {
  const { topology } = prepared;
  /** @type {string[]} */
  const notes = [];
  const { loss, ...outcome } = await change(prepared, context, notes).catch((error) => {
    throw new Error([error.message, ...notes].join('\n'));
  });
  if (loss) notes.push(`Acknowledged writes may be lost: ${loss}.`);
  const { address: from, client } = topology.master;
  const isSettled = async () => (await roleOf(topology.master)).linked && (await topology.isOver());
  const seen = await until(
    async () => ((await isSettled()) && 'settled') || (client.status !== 'ready' && 'gone'),
    SETTLED_TIMEOUT_MS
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
function deferSignals() {
  const end = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => end.abort());
  // Nor does an output that nobody reads.
  for (const stream of [process.stdout, process.stderr]) {
    stream.removeAllListeners('error');
    stream.on('error', () => {});
  }
  return end.signal;
}

module.exports = { execute, prepare, deferSignals };
