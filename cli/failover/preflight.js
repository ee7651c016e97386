'use strict';

const { randomUUID } = require('node:crypto');
const { fromText } = require('../shared/address');
const { counted } = require('../shared/finding');
const { candidateFor } = require('../shared/server-state');
const { FAILOVER_NEAR } = require('../shared/checks/connection-errors');
const { roleOf } = require('../shared/instance');
const { until } = require('../shared/until');

/** @typedef {import('../shared/types').Facts} Facts */
/** @typedef {import('../shared/types').Finding} Finding */
/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../shared/instance').Instance} Instance */

/** A replica is promoted about 150 ms after it was selected, and must have all data by then. */
const LEVEL_MS = 100;
const TRIES = 3;
/** Findings that prevent a failover. Missing permissions do not, unless they hide the master. */
const TOPICS = ['configuration', 'sentinels', 'failover', 'tls', 'nodes'];

/**
 * @typedef {object} Plan
 * @property {string} name of the master
 * @property {string} master address
 * @property {string[]} replicas that the Sentinels may choose
 * @property {string[]} sentinels that can be asked
 * @property {number} minReplicas without which a master refuses writes
 * @property {number} failoverTimeout ms, after which a Sentinel gives up
 * @property {number} distance the longest round trip to a server, ms; 0 if all are near
 * @property {boolean} coordinated the servers can do it by themselves
 * @property {string[]} tooOld why they cannot have writes wait
 */

/** With longer round trips, a pause that follows the Sentinel's first event might come after the promotion. */
const NEAR_MS = 20;
/** CLIENT PAUSE can hold only writes from this version on. */
const PAUSES_WRITES = 6.2;

/** @param {Facts} facts @returns {Plan} of a deployment without failures */
function planOf({ configuration, sentinels, nodes }) {
  const informed = sentinels.filter(({ names }) => names);
  const [best] = informed;
  const { names, master, replicas = [] } = best;
  const versions = [...informed, ...nodes].map(({ version }) => Number.parseFloat(version ?? ''));
  const isValkey = nodes.every(({ flavour }) => flavour === 'Valkey');
  const roundTrip = Math.max(...[...informed, ...nodes].map(({ rtt = 0 }) => rtt));
  return {
    distance: roundTrip > NEAR_MS ? roundTrip : 0,
    name: String(configuration.masterName),
    master: String(names),
    replicas: replicas.filter(candidateFor(best)).map(({ address }) => address),
    sentinels: informed.map(({ address }) => address),
    minReplicas: Math.max(0, ...nodes.map(({ minReplicas }) => minReplicas ?? 0)),
    failoverTimeout: master?.failoverTimeout ?? 180_000,
    coordinated: isValkey && versions.every((version) => version >= 9),
    tooOld: nodes
      .filter(({ version }) => Number.parseFloat(version ?? '') < PAUSES_WRITES)
      .map(({ address, version }) => `${address} has version ${version}; this needs ${PAUSES_WRITES}`)
  };
}

/**
 * @param {Facts} facts
 * @param {Finding[]} findings
 * @returns {string[]} why there must be no failover now
 */
function blockingFindings({ configuration, sentinels }, findings) {
  if (configuration.mode === 'standalone') {
    return [
      'JAMBONES_REDIS_SENTINELS is not set, and without Sentinels there is no failover. Run this with the environment of the apps.'
    ];
  }
  const isMasterKnown = sentinels.some(({ names }) => names);
  const failures = findings.filter(
    ({ level, topic }) =>
      level === 'failure' && (TOPICS.includes(topic) || (topic === 'access' && !isMasterKnown))
  );
  const roots = failures.filter(({ consequence }) => !consequence);
  const causes = roots.length > 0 ? roots : failures;
  if (causes.length > 0) return causes.map(({ text, advice }) => `${text.replace(/\.$/, '')}. ${advice}`);
  const busy = sentinels.filter(({ master }) => master && master.flags.join() !== 'master');
  return busy.map(
    ({ address, master }) => `${FAILOVER_NEAR} ${address} reports: ${master?.flags.join(', ')}`
  );
}

/**
 * Checks the permissions for the commands of the failover without executing any: the last command is
 * incomplete, so the transaction is aborted. If it were executed, it would change nothing.
 * @param {Instance} node
 * @param {string[]} itself what it follows already
 * @returns {Promise<string[]>}
 */
async function deniedBy({ address, client }, itself) {
  const commands = [
    ['client', 'pause', '0', 'write'],
    ['client', 'unpause'],
    ['client', 'list'],
    ['client', 'kill', 'id', String(Number.MAX_SAFE_INTEGER)],
    ['config', 'rewrite'],
    ['replicaof', ...itself],
    ['replicaof']
  ];
  const error = await client
    .multi(commands)
    .exec()
    .catch((/** @type {any} */ reason) => reason);
  const denials = (error.previousErrors ?? [error]).filter((/** @type {any} */ { message }) =>
    /NOPERM/.test(message)
  );
  return denials.map((/** @type {any} */ { message }) => `${address}: ${message}`);
}

/** @param {Instance} sentinel @returns {Promise<string[]>} */
async function deniedBySentinel({ address, client }) {
  // There is no master of this name. The reply says so if the user may ask for a failover.
  const { message } = await client
    .call('sentinel', 'failover', randomUUID())
    .catch((/** @type {Error} */ error) => error);
  return /NOPERM/.test(message) ? [`${address}: ${message}`] : [];
}

/** @param {Topology} topology @param {Instance} replica @param {number} distance @returns {Promise<string[]>} */
async function lagOf({ master }, replica, distance) {
  let behind = 0;
  for (let i = 0; i < TRIES; i++) {
    const { offset } = await roleOf(master);
    const level = await until(async () => {
      behind = offset - (await roleOf(replica)).offset;
      return behind <= 0;
    }, LEVEL_MS + distance);
    if (level) return [];
  }
  if (Number.isNaN(behind)) return [`${replica.address} or ${master.address} does not answer ROLE`];
  return [`replica ${replica.address} is ${behind} bytes behind ${master.address}, and does not catch up`];
}

/**
 * Only replicas that may be promoted need all data.
 * @param {Topology} topology @param {Plan} plan @param {string} [to] @returns {Promise<string[]>}
 */
async function laggingReplicas(topology, { distance }, to) {
  const possible = topology.replicas.filter(({ address }) => to === undefined || address === to);
  return (await Promise.all(possible.map((replica) => lagOf(topology, replica, distance)))).flat();
}

/** @param {Plan} plan @returns {string[]} */
function lackOfReplicas({ minReplicas, replicas }) {
  // The old master follows last, and by then the clients use the new one.
  if (minReplicas < replicas.length) return [];
  return [
    `min-replicas-to-write is ${minReplicas}: with ${counted(replicas.length, 'replica')} the new master would refuse writes until the old one follows it. Lower it on all nodes for the time of the failover (CONFIG SET min-replicas-to-write).`
  ];
}

/**
 * @param {Topology} topology
 * @returns {Promise<string[]>} why this user cannot have the writes wait
 */
async function unavailableCommands({ master, replicas }) {
  const { host, port } = fromText(master.address);
  const denied = await Promise.all([
    deniedBy(master, ['no', 'one']),
    ...replicas.map((replica) => deniedBy(replica, [host, String(port)]))
  ]);
  return denied.flat();
}

/**
 * @param {Topology} topology
 * @param {Plan} plan
 * @param {string} [to] the replica that is wanted
 * @returns {Promise<string[]>} why there must be no failover now
 */
async function readinessProblems(topology, plan, to) {
  const denied = await Promise.all(topology.sentinels.map(deniedBySentinel));
  if (denied.flat().length > 0) return denied.flat();
  return [...lackOfReplicas(plan), ...(await laggingReplicas(topology, plan, to))];
}

module.exports = { unavailableCommands, laggingReplicas, blockingFindings, readinessProblems, planOf };
