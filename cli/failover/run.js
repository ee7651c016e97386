'use strict';

const { switchOver } = require('./switchover');
const { unavailableCommands, blockingFindings, readinessProblems, planOf } = require('./preflight');
const { TIMEOUT_MS: CONNECT_TIMEOUT_MS } = require('../connection/dial');
const { roleOf } = require('../connection/instance');
const { possibleLeaders, unfinishedFailover } = require('./leader');
const { waitForBestStart } = require('./timing');
const { Topology } = require('./topology');
const { withPreferredReplica } = require('./replica-priority');
const { until } = require('../shared/until');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('../checks/types').Finding} Finding */
/** @typedef {import('../connection/instance').Instance} Instance */

/**
 * How writes are protected. These values appear in the JSON output of `doctor --failover`.
 * - `held`: this process pauses the writes, and none is lost
 * - `coordinated`: Valkey pauses the writes, and none is lost
 * - `plain`: writes are not paused
 * @typedef {'held' | 'coordinated' | 'plain'} Mode
 */

/**
 * @typedef {object} Prepared
 * @property {import('./preflight').Plan} plan
 * @property {Topology} topology connected; the caller of `prepare` closes it
 * @property {Mode} mode
 * @property {string[]} denied why the mode is not `held`
 */

/**
 * @typedef {object} Outcome
 * @property {string} from the old master's address
 * @property {string} to the new master's address
 * @property {number} [waited] how long writes were paused, in ms
 * @property {string} [loss] why acknowledged writes may be lost; `notes` has it too
 * @property {string[]} notes what the operator still has to do or know
 */

/** @typedef {Omit<import('./switchover').Context, 'leader'>} Context */

/** Without a pause, a Sentinel demotes the old master after eight seconds. That node then resynchronizes. */
const STABLE_TIMEOUT_MS = 15_000;
/** With COORDINATED, the old master waits for the replica, at most for the Sentinel's failover-timeout. */
const BY_SENTINEL_TIMEOUT_MS = 60_000;

/**
 * Checks whether a failover is safe. Changes nothing.
 * @param {{facts: Facts, findings: Finding[], options: any}} report as `doctor` collects it
 * @param {{to?: string, allowPlain?: boolean}} [request] `to` is the address of the requested replica
 * @returns {Promise<{problems: string[], prepared?: Prepared}>} `prepared` is set if there are no problems
 */
async function prepare({ facts, findings, options }, { to, allowPlain } = {}) {
  const problems = blockingFindings(facts, findings);
  if (problems.length > 0) return { problems };

  const plan = planOf(facts);
  if (to !== undefined && !plan.replicas.includes(to)) {
    const what = to === plan.master ? 'already the master' : 'not a replica that can be promoted';
    return { problems: [`${to} is ${what}. Choose from: ${plan.replicas.join(', ')}`] };
  }

  const topology = new Topology(plan.name, options);
  try {
    await topology.connect(plan);
    await possibleLeaders(topology.sentinels);
    const denied = [...plan.tooOld, ...(await unavailableCommands(topology))];
    problems.push(...(await readinessProblems(topology, plan, options, to)));
    const mode = modeFor(plan, denied, to);
    if (mode === 'plain' && !allowPlain) problems.push(...denied);
    if (problems.length === 0) return { problems, prepared: { plan, topology, mode, denied } };
  } catch (error) {
    problems.push(/** @type {Error} */ (error).message);
  }

  topology.close();
  return { problems };
}

/**
 * @param {import('./preflight').Plan} plan
 * @param {string[]} denied
 * @param {string} [to]
 * @returns {Mode}
 */
function modeFor({ coordinated }, denied, to) {
  if (denied.length === 0) return 'held';
  return coordinated && to === undefined ? 'coordinated' : 'plain';
}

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

  const to = await until(async () => {
    if (topology.events.aborted)
      throw new Error(`the Sentinels aborted the failover: ${topology.events.aborted}`);
    const [first, ...others] = await topology.reportedMasters();
    const haveAgreed = first !== address && others.every((other) => other === first);
    return haveAgreed ? first : undefined;
  }, BY_SENTINEL_TIMEOUT_MS);
  if (!to) throw new Error(`the Sentinels report no new master after ${BY_SENTINEL_TIMEOUT_MS / 1000} s`);

  log(`all Sentinels report ${to}`);
  return { to };
}

/**
 * @param {Prepared} prepared
 * @param {Context} context
 * @param {string[]} notes receives what the operator still has to do
 * @returns {Promise<{to: string, waited?: number, loss?: string}>}
 */
async function changeMaster({ plan, topology, mode }, { to, ...context }, notes) {
  const { name, distantRttMs } = plan;
  // The best start time is a window of 100 ms, which cannot be hit with long round trips.
  const waitForLeader = async (/** @type {Instance[]} */ sentinels) =>
    distantRttMs > 0 ? (await possibleLeaders(sentinels))[0] : waitForBestStart({ name, sentinels }, context);

  const failOver = async (/** @type {Instance[]} */ sentinels) => {
    const leader = await waitForLeader(sentinels);
    try {
      if (mode === 'held') return await switchOver(topology, plan, { ...context, to, leader });
      return await bySentinel(topology, mode === 'coordinated' ? ['coordinated'] : [], {
        ...context,
        leader
      });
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
    throw new Error([error.message, ...notes].join('\n'));
  });
  if (outcome.loss) notes.push(`Acknowledged writes may be lost: ${outcome.loss}.`);

  // Wait until the old master replicates from the new one, unless it is down. A lost connection alone does not show
  // that, because a Sentinel closes the connections of a node that it reconfigures.
  const { address: from, client } = topology.master;
  let isStable = false;
  let connectedAt = performance.now();
  await until(async () => {
    isStable = (await roleOf(topology.master)).linked && (await topology.isStable());
    if (client.status === 'ready') connectedAt = performance.now();
    const isOldMasterDown = performance.now() - connectedAt > CONNECT_TIMEOUT_MS;
    return isStable || isOldMasterDown;
  }, STABLE_TIMEOUT_MS);

  if (!isStable) {
    notes.push(`${from} does not replicate from ${outcome.to} yet. Stop no other node until it does.`);
  }
  return { from, ...outcome, notes };
}

/**
 * A failover must not stop halfway, so neither Ctrl-C nor a closed terminal ends this process.
 * @returns {AbortSignal} aborted when such a signal arrives
 */
function deferSignals() {
  const controller = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => controller.abort());
  // A closed stdout or stderr must not end the process either.
  for (const stream of [process.stdout, process.stderr]) {
    stream.removeAllListeners('error');
    stream.on('error', () => {});
  }
  return controller.signal;
}

module.exports = { execute, prepare, deferSignals };
