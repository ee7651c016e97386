'use strict';

// Plans a failover, or finds the reasons to refuse it. Nothing here changes a server.

const { runChecks } = require('../checks');
const { collect } = require('../facts');
const { possibleLeaders } = require('./leader');
const { unavailableCommands, blockingFindings, readinessProblems, planOf } = require('./preflight');
const { Topology } = require('./topology');

/** @import { AppOptions } from '../connection/types' */
/** @import { Finding } from '../checks/types' */
/** @import { Facts } from '../facts/types' */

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
 * @property {AppOptions} options of the app
 */

/**
 * Checks whether a failover is safe.
 * @param {{facts: Facts, findings: Finding[], options?: AppOptions}} report as `doctor` collects it
 * @param {{to?: string, allowPlain?: boolean}} [request] `to` is the address of the requested replica
 * @returns {Promise<{problems: string[], prepared?: Prepared}>} `prepared` is set if there are no problems
 */
async function prepare({ facts, findings, options }, { to, allowPlain } = {}) {
  const problems = blockingFindings(facts, findings);
  // Invalid variables give no options, and are among the problems.
  if (problems.length > 0 || !options) return { problems };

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
    if (problems.length === 0) return { problems, prepared: { plan, topology, mode, denied, options } };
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
 * @param {Prepared} agreed
 * @param {Prepared} current
 * @returns {string[]} how the current plan differs from the one to which the operator has agreed
 */
function changesSince(agreed, { plan, mode, denied }) {
  if (plan.master !== agreed.plan.master)
    return [`${agreed.plan.master} is no longer the master: the Sentinels now report ${plan.master}.`];
  if (mode !== agreed.mode && mode !== 'held') return denied;
  return plan.replicas
    .filter((address) => !agreed.plan.replicas.includes(address))
    .map((address) => `${address} can now be promoted too. Run this command again to see the new plan.`);
}

/**
 * A question may stay open for any time, so all checks are repeated after it, on new connections.
 * @param {Prepared} agreed its connections are closed
 * @param {Parameters<typeof prepare>[1]} request
 * @returns {ReturnType<typeof prepare>}
 */
async function prepareAgain(agreed, request) {
  agreed.topology.close();
  const { facts, options } = await collect(process.env);
  const result = await prepare({ facts, findings: runChecks(facts, { to: request?.to }), options }, request);

  const problems = result.prepared ? changesSince(agreed, result.prepared) : [];
  if (problems.length === 0) return result;
  result.prepared?.topology.close();
  return { problems };
}

module.exports = { prepare, prepareAgain };
