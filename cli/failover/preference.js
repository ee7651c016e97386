'use strict';

const { spawn } = require('node:child_process');
const { once } = require('node:events');
const { json } = require('node:stream/consumers');
const { readConfiguration } = require('../shared/configuration');
const { toObject } = require('../shared/replies');
const { nodeAccess } = require('../shared/dial');
const { ask, connect, replicasAt } = require('../shared/member');
const { until } = require('../shared/until');

/** @typedef {import('./party').Party} Party */
/** @typedef {import('../shared/member').Member} Member */

/** Sentinels read the priorities of replicas every ten seconds. */
const SEEN_LIMIT_MS = 15_000;
const LOOK_MS = 100;
/** A node cannot be reached while its role changes. */
const PUT_BACK_LIMIT_MS = 60_000;

/** @param {Member} node @param {number} priority */
const setPriority = (node, priority) =>
  node.client.call('config', 'set', 'replica-priority', String(priority));

/** @param {Member} node */
async function priorityOf(node) {
  const { 'replica-priority': priority } = toObject(await ask(node, 'config', 'get', 'replica-priority'));
  if (priority === undefined) throw new Error(`${node.address} does not say its replica-priority`);
  return Number(priority);
}

/**
 * The replica with the lowest priority is promoted, but none with 0.
 * @param {Map<string, number>} now by address
 * @param {string} to
 * @param {boolean} isChosen by a Sentinel, which also counts replicas that are down: they may be back in time
 * @returns {Map<string, number>} what has to change, so that `to` is alone at the top
 */
function changesFor(now, to, isChosen) {
  const others = [...now].filter(([address]) => address !== to);
  const best = Math.min(...others.map(([, priority]) => priority));
  if (isChosen && Number(now.get(to)) < best) return new Map();
  const raised = others.filter(([, priority]) => priority === 1);
  return new Map([[to, 1], ...raised.map(([address]) => /** @type {const} */ ([address, 2]))]);
}

/** @param {Party} party @param {string} to @returns {Promise<Member | undefined>} a Sentinel that would choose it */
async function whoWouldChoose({ sentinels, name }, to) {
  for (const sentinel of sentinels) {
    const [first, second] = await replicasAt(sentinel, name);
    if (first?.address === to && first.priority !== second?.priority) return sentinel;
  }
  return undefined;
}

/**
 * Starts a process that restores the priorities when this one tells it to, or ends.
 * @param {Array<[string, number]>} priorities by address
 * @returns {() => Promise<boolean>} whether it was done
 */
function startKeeper(priorities) {
  const keeper = spawn(process.execPath, [process.argv[1], 'failover', '--put-back'], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore']
  });
  const ended = once(keeper, 'exit');
  keeper.stdin.on('error', () => {});
  keeper.stdin.write(JSON.stringify(priorities));
  return async () => {
    keeper.stdin.end();
    const [code] = await ended;
    return code === 0;
  };
}

/** @param {string} address @param {number} priority @param {any} options @returns {Promise<boolean>} whether it was set */
async function putBackAt(address, priority, options) {
  const node = await connect(address, nodeAccess(options));
  try {
    await setPriority(node, priority);
    // When a node's role changes, a Sentinel makes it save its configuration, which contains the priority.
    await ask(node, 'config', 'rewrite');
    return true;
  } finally {
    node.client.disconnect();
  }
}

/** What the keeper runs. @returns {Promise<number>} the exit code */
async function putBack() {
  const priorities = /** @type {Array<[string, number]>} */ (await json(process.stdin));
  const { options } = readConfiguration(process.env);
  const done = await Promise.all(
    priorities.map(([address, priority]) =>
      until(() => putBackAt(address, priority, options).catch(() => false), PUT_BACK_LIMIT_MS, LOOK_MS)
    )
  );
  return done.every(Boolean) ? 0 : 1;
}

/**
 * Makes a replica the first choice of a Sentinel during an action, and restores the priorities afterwards.
 * @template T
 * @param {Party} party
 * @param {{to: string, signal: AbortSignal, tell: (step: string) => void, notes: string[]}} how
 *   `notes`: takes what is left to do
 * @param {(leader: Member) => Promise<T>} action `leader`: the Sentinel that would choose it
 * @returns {Promise<T>}
 */
async function preferring(party, { to, signal, tell, notes }, action) {
  const now = new Map(
    await Promise.all(
      party.replicas.map(async (node) => /** @type {const} */ ([node.address, await priorityOf(node)]))
    )
  );
  const changes = changesFor(now, to, Boolean(await whoWouldChoose(party, to)));
  const before = [...now].filter(([address]) => changes.has(address));
  const back = before.length > 0 ? startKeeper(before) : async () => true;
  try {
    const changed = party.replicas.filter(({ address }) => changes.has(address));
    await Promise.all(changed.map((node) => setPriority(node, Number(changes.get(node.address)))));
    if (changed.length > 0) tell(`the Sentinels read the replica-priority of ${to} within ten seconds`);
    const leader = await until(
      async () => (signal.aborted ? party.sentinels[0] : whoWouldChoose(party, to)),
      SEEN_LIMIT_MS,
      LOOK_MS
    );
    if (signal.aborted) throw new Error('Interrupted before anything happened.');
    if (!leader) throw new Error(`no Sentinel would choose ${to}`);
    return await action(leader);
  } finally {
    if (!(await back())) {
      notes.push(
        `Put replica-priority back by hand: ${before.map((node) => node.join(' had ')).join(', ')}.`
      );
    }
  }
}

module.exports = { preferring, putBack };
