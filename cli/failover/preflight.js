'use strict';

// What a planned failover needs in addition to doctor's checks. Nothing here changes a server.

const { randomUUID } = require('node:crypto');
const { fromText } = require('../shared/address');
const { playFailover } = require('../checks/failover');
const { failoverOutlook } = require('../checks/failover-outlook');
const { replicationOf, roleOf } = require('../connection/instance');
const { until } = require('../shared/until');
const { appAccessProblems } = require('./app-access');

/** @import { AppOptions } from '../connection/types' */
/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('../checks/types').Finding} Finding */
/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../connection/instance').Instance} Instance */

/** A replica is promoted about 150 ms after it was selected, and must have all data by then. */
const CATCH_UP_TIMEOUT_MS = 100;
const CATCH_UP_ATTEMPTS = 3;
/** With longer round trips, a pause that follows the Sentinel's first event might come after the promotion. */
const MAX_NEAR_RTT_MS = 20;
/** The first version with CLIENT PAUSE WRITE. */
const MIN_VERSION = 6.2;
/** A failure in one of these topics prevents a failover. Missing permissions do so only if they hide the master. */
const BLOCKING_TOPICS = ['configuration', 'sentinels', 'failover', 'tls', 'nodes'];

/**
 * @typedef {object} Plan
 * @property {string} name the master's name
 * @property {string} master its address
 * @property {string[]} replicas the replicas that can be promoted
 * @property {string[]} unfit those that only the Sentinels take for such. None of them is their first choice
 * @property {string[]} sentinels the Sentinels that replied
 * @property {number} minSentinels how many of them the quorum and the majority need
 * @property {number} minReplicas the highest min-replicas-to-write
 * @property {number} failoverTimeout the Sentinels' failover-timeout, in ms
 * @property {number} distantRttMs the longest round trip to a server; 0 if all servers are near
 * @property {boolean} coordinated whether the servers support SENTINEL FAILOVER COORDINATED
 * @property {string[]} tooOld a message for each node that cannot pause writes
 */

/**
 * @param {Facts} facts the facts about a deployment without failures
 * @returns {Plan}
 */
function planOf(facts) {
  const { configuration, sentinels, nodes } = facts;
  const informed = sentinels.filter(({ names }) => names);
  const [{ names, master }] = informed;

  const versions = [...informed, ...nodes].map(({ version }) => Number.parseFloat(version ?? ''));
  const isValkey = nodes.every(({ flavour }) => flavour === 'Valkey');
  const roundTrip = Math.max(...[...informed, ...nodes].map(({ rtt = 0 }) => rtt));
  const { candidates, unfit, spareVotes = 0 } = playFailover(facts, {});

  return {
    distantRttMs: roundTrip > MAX_NEAR_RTT_MS ? roundTrip : 0,
    name: String(configuration.masterName),
    master: String(names),
    replicas: candidates.filter((address) => !unfit.includes(address)),
    unfit,
    sentinels: informed.map(({ address }) => address),
    minSentinels: informed.length - spareVotes,
    minReplicas: Math.max(0, ...nodes.map(({ minReplicas }) => minReplicas ?? 0)),
    failoverTimeout: master?.failoverTimeout ?? 180_000,
    coordinated: isValkey && versions.every((version) => version >= 9),
    tooOld: nodes
      .filter(({ version }) => Number.parseFloat(version ?? '') < MIN_VERSION)
      .map(({ address, version }) => `${address} has version ${version}; a write pause needs ${MIN_VERSION}`)
  };
}

/**
 * @param {Facts} facts
 * @param {Finding[]} findings
 * @returns {string[]} the problems that prevent a failover
 */
function blockingFindings(facts, findings) {
  const { configuration, sentinels } = facts;
  if (configuration.mode === 'standalone') {
    return [
      'JAMBONES_REDIS_SENTINELS is not set, and without Sentinels there is no failover. ' +
        'Run this with the environment of the apps. To measure the failover of a managed service, run doctor --failover.'
    ];
  }

  const isMasterKnown = sentinels.some(({ names }) => names);
  const failures = findings.filter(
    ({ level, topic }) =>
      level === 'failure' && (BLOCKING_TOPICS.includes(topic) || (topic === 'access' && !isMasterKnown))
  );
  const roots = failures.filter(({ consequence }) => !consequence);
  const causes = roots.length > 0 ? roots : failures;
  if (causes.length > 0) return causes.map(({ text, advice }) => `${text.replace(/\.$/, '')}. ${advice}`);

  const busy = sentinels.filter(({ master }) => master && master.flags.join() !== 'master');
  return busy.map(
    ({ address, master }) => `${failoverOutlook(facts)} ${address} reports: ${master?.flags.join(', ')}`
  );
}

/**
 * Finds the commands of the failover that a node denies or has renamed, without executing any of them: the
 * last command is incomplete, which aborts the transaction. Even if they were executed, nothing would change.
 * @param {Instance} node
 * @param {string[]} currentMaster the arguments of REPLICAOF that match the node's current state
 * @returns {Promise<string[]>}
 */
async function unavailableAt({ address, client }, currentMaster) {
  const commands = [
    ['client', 'pause', '0', 'write'],
    ['client', 'unpause'],
    ['client', 'list'],
    ['client', 'kill', 'id', String(Number.MAX_SAFE_INTEGER)],
    ['config', 'rewrite'],
    ['replicaof', ...currentMaster],
    ['replicaof']
  ];

  /** @type {Error[]} */
  const errors = await client
    .multi(commands)
    .exec()
    .then(
      () => [],
      (/** @type {any} */ error) => [...(error.previousErrors ?? []), error]
    );

  const messages = errors
    .map(({ message }) => message.replace(/, with args beginning with.*/s, ''))
    .filter((message) => !/wrong number of arguments|because of previous errors/.test(message));
  return [...new Set(messages)].map((message) => `${address}: ${message}`);
}

/**
 * @param {Pick<Topology, 'master' | 'replicas'>} nodes
 * @returns {Promise<string[]>} why this user cannot pause writes and demote the master
 */
async function unavailableCommands({ master, replicas }) {
  const { host, port } = fromText(master.address);
  const problems = await Promise.all([
    unavailableAt(master, ['no', 'one']),
    ...replicas.map((replica) => unavailableAt(replica, [host, String(port)]))
  ]);
  return problems.flat();
}

/**
 * @param {Instance} sentinel
 * @returns {Promise<string[]>}
 */
async function deniedBySentinel({ address, client }) {
  // No master has this name, so the reply is NOPERM or "No such master".
  const message = await client
    .call('sentinel', 'failover', randomUUID())
    .then(String, (/** @type {Error} */ error) => error.message);
  return /NOPERM/.test(message) ? [`${address}: ${message}`] : [];
}

/**
 * @param {Instance} master
 * @param {Instance} replica
 * @param {number} extraMs
 * @returns {Promise<string[]>} a message if the replica does not catch up
 */
async function lagOf(master, replica, extraMs) {
  const [own, other] = (await Promise.all([master, replica].map(replicationOf))).map(
    (info) => info.master_replid
  );
  // Offsets can be compared only within one replication history.
  if (own && other && own !== other)
    return [`replica ${replica.address} does not replicate from ${master.address}`];

  let behind = 0;
  for (let i = 0; i < CATCH_UP_ATTEMPTS; i++) {
    const { offset } = await roleOf(master);
    const hasCaughtUp = await until(async () => {
      behind = offset - (await roleOf(replica)).offset;
      return behind <= 0;
    }, CATCH_UP_TIMEOUT_MS + extraMs);
    if (hasCaughtUp) return [];
  }

  if (Number.isNaN(behind)) return [`${replica.address} or ${master.address} does not reply to ROLE`];
  return [`replica ${replica.address} is ${behind} bytes behind ${master.address}, and does not catch up`];
}

/**
 * @param {Topology} topology
 * @param {Plan} plan
 * @param {string} [to] the requested replica
 * @returns {Promise<string[]>} a message for each replica that may be promoted and lags
 */
async function laggingReplicas(topology, { distantRttMs }, to) {
  const lags = topology.candidates(to).map((replica) => lagOf(topology.master, replica, distantRttMs));
  return (await Promise.all(lags)).flat();
}

/**
 * @param {Topology} topology
 * @param {Plan} plan
 * @param {AppOptions} options of the app
 * @param {string} [to] the requested replica
 * @returns {Promise<string[]>} the problems that prevent a failover
 */
async function readinessProblems(topology, plan, options, to) {
  const denied = (await Promise.all(topology.sentinels.map(deniedBySentinel))).flat();
  if (denied.length > 0) return denied;
  return [
    ...(await appAccessProblems(topology.master, topology.candidates(to), options)),
    ...(await laggingReplicas(topology, plan, to))
  ];
}

module.exports = { blockingFindings, laggingReplicas, planOf, readinessProblems, unavailableCommands };
