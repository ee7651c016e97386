'use strict';

// SENTINEL FAILOVER takes no target, so `--to` changes replica-priority for the duration of the failover.

const { spawn } = require('node:child_process');
const { once } = require('node:events');
const { json } = require('node:stream/consumers');
const { readConfiguration } = require('../connection/configuration');
const { toObject } = require('../connection/replies');
const { nodeAccess } = require('../connection/dial');
const { connect, isErrorReply, replicasAt, tryCall } = require('../connection/instance');
const { until } = require('../shared/until');
const { deferSignals } = require('../terminal/signals');
const { possibleLeaders } = require('./leader');
const { INTERRUPTED } = require('./messages');

/** @import { AppOptions } from '../connection/types' */
/** @typedef {import('./topology').Topology} Topology */
/** @typedef {import('../connection/instance').Instance} Instance */

/** Sentinels read the priorities of replicas every ten seconds. */
const REFRESH_TIMEOUT_MS = 15_000;
const POLL_INTERVAL_MS = 100;
/** A node cannot be reached while its role changes. */
const RESTORE_TIMEOUT_MS = 60_000;

/**
 * @param {Instance} node
 * @param {number} priority
 */
const setPriority = (node, priority) =>
  node.client.call('config', 'set', 'replica-priority', String(priority));

/** @param {Instance} node */
async function priorityOf(node) {
  const { 'replica-priority': priority } = toObject(await tryCall(node, 'config', 'get', 'replica-priority'));
  if (priority === undefined) throw new Error(`${node.address} does not report its replica-priority`);
  return Number(priority);
}

/**
 * A Sentinel promotes the replica with the lowest priority above 0.
 * @param {Map<string, number>} current the priorities, by address
 * @param {string} to
 * @param {boolean} isPreferred whether a Sentinel would select `to`; it also considers replicas that are down
 * @returns {Map<string, number>} the changes that make `to` the only first choice
 */
function changesFor(current, to, isPreferred) {
  const others = [...current].filter(([address]) => address !== to);
  const best = Math.min(...others.map(([, priority]) => priority));
  if (isPreferred && Number(current.get(to)) < best) return new Map();
  const raised = others.filter(([, priority]) => priority === 1);
  return new Map([[to, 1], ...raised.map(([address]) => /** @type {const} */ ([address, 2]))]);
}

/**
 * @param {Instance} sentinel
 * @param {string} name the master's name
 * @param {string} to
 * @returns {Promise<boolean>} whether that replica is the Sentinel's only first choice
 */
async function prefers(sentinel, name, to) {
  const [first, second] = await replicasAt(sentinel, name);
  return first?.address === to && first.priority !== second?.priority;
}

/**
 * @param {Topology} topology
 * @param {string} to
 * @returns {Promise<Instance | undefined>} a possible leader that would select that replica
 */
async function sentinelPreferring({ sentinels, name }, to) {
  for (const sentinel of await possibleLeaders(sentinels)) {
    if (await prefers(sentinel, name, to)) return sentinel;
  }
  return undefined;
}

/**
 * Starts a process that restores the priorities when its stdin closes, so even if this process is killed.
 * @param {Array<[string, number]>} priorities by address
 * @returns {() => Promise<boolean>} restores the priorities now, and resolves to whether that succeeded
 */
function spawnRestorer(priorities) {
  const restorer = spawn(process.execPath, [process.argv[1], 'failover', '--put-back'], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore']
  });
  const ended = once(restorer, 'exit');
  restorer.stdin.on('error', () => {});
  restorer.stdin.write(JSON.stringify(priorities));
  return async () => {
    restorer.stdin.end();
    const [code] = await ended;
    return code === 0;
  };
}

/**
 * @param {string} address
 * @param {number} priority
 * @param {AppOptions} options
 * @returns {Promise<boolean>} whether it was set
 */
async function restorePriority(address, priority, options) {
  const node = await connect(address, nodeAccess(options));
  try {
    await setPriority(node, priority);
    // When a node's role changes, a Sentinel makes it save its configuration, which contains the priority.
    // An error reply means that the node has no file that it can write.
    return await node.client.call('config', 'rewrite').then(() => true, isErrorReply);
  } finally {
    node.client.disconnect();
  }
}

/**
 * The main function of that process.
 * @returns {Promise<number>} the exit code
 */
async function restorePriorities() {
  // A service manager sends its signal to this process too.
  deferSignals();
  const priorities = /** @type {Array<[string, number]>} */ (await json(process.stdin));
  const { options } = readConfiguration(process.env);

  const done = await Promise.all(
    priorities.map(([address, priority]) =>
      until(
        async () => options !== undefined && restorePriority(address, priority, options).catch(() => false),
        RESTORE_TIMEOUT_MS,
        POLL_INTERVAL_MS
      )
    )
  );
  return done.every(Boolean) ? 0 : 1;
}

/**
 * Makes a replica the first choice of a Sentinel during an action, and restores the priorities afterwards.
 * @template T
 * @param {Topology} topology
 * @param {{to: string, signal: AbortSignal, log: (step: string) => void, notes: string[]}} context
 *   `notes` receives what the operator still has to do
 * @param {(leader: Instance) => Promise<T>} action `leader`: the Sentinel that would select that replica
 * @returns {Promise<T>}
 */
async function withPreferredReplica(topology, { to, signal, log, notes }, action) {
  const replicas = [...topology.replicas, ...topology.unfit];
  const current = new Map(
    await Promise.all(
      replicas.map(async (node) => /** @type {const} */ ([node.address, await priorityOf(node)]))
    )
  );
  const changes = changesFor(current, to, Boolean(await sentinelPreferring(topology, to)));
  const before = [...current].filter(([address]) => changes.has(address));
  const restore = before.length > 0 ? spawnRestorer(before) : async () => true;

  try {
    const changed = replicas.filter(({ address }) => changes.has(address));
    await Promise.all(changed.map((node) => setPriority(node, Number(changes.get(node.address)))));
    if (changed.length > 0) log(`the Sentinels read the replica-priority of ${to} within ten seconds`);

    // Wait until a Sentinel has read the new priorities.
    /** @type {Instance | undefined} */
    let leader;
    await until(
      async () => {
        leader = await sentinelPreferring(topology, to);
        return leader !== undefined || signal.aborted;
      },
      REFRESH_TIMEOUT_MS,
      POLL_INTERVAL_MS
    );
    if (signal.aborted) throw new Error(INTERRUPTED);
    if (!leader) throw new Error(`no Sentinel would select ${to}`);

    return await action(leader);
  } finally {
    if (!(await restore())) {
      notes.push(
        `Restore replica-priority manually: ${before.map((node) => node.join(' had ')).join(', ')}.`
      );
    }
  }
}

module.exports = { prefers, withPreferredReplica, restorePriorities };
