'use strict';

// One seed of `npm run recovery`: a history, doctor's advice, and the data that is left after following it.

const assert = require('node:assert/strict');
const { seeded } = require('../../scripts/servers/seeded');
const { examine } = require('../support/examine');
const { isServerOlderThan } = require('../support/server-version');
const { Deployment, NOTICE_MS, copiesOf, waitFor, writesOn } = require('./deployment');
const { History } = require('./history');
const { WAYS, restoreCopy } = require('./operator');
const { SCENARIOS } = require('./scenarios');

/** @import { Copy, Way } from './operator' */
/** @typedef {'newest data' | 'restored from a copy' | 'wrong choice' | 'lost writes'} Result */

const PRIORITIES = [
  [100, 100, 100],
  [100, 100, 100],
  [100, 10, 100],
  [100, 100, 0]
];

/**
 * @param {Deployment} deployment
 * @returns {Promise<string>} the advice of the first finding, once doctor has noticed that there is no master
 */
async function adviceOn(deployment) {
  // A single Sentinel can flag the master as down, but cannot replace it.
  if (deployment.runningSentinels.length === 1) await deployment.setDownAfter(NOTICE_MS);

  let advice = '';
  await waitFor('doctor gives no way out', async () => {
    const { findings } = await examine(deployment.env);
    const first = findings.find(({ isFirst }) => isFirst);
    advice = first?.advice ?? '';
    return first ? undefined : JSON.stringify(findings.filter(({ level }) => level !== 'ok'));
  });

  await deployment.setDownAfter();
  return advice;
}

/**
 * @param {History} history
 * @returns {Promise<string[][]>} the writes in each node's memory and on its disk, beginning with the longest list
 */
async function heldAfter({ deployment, hiddenWrites }) {
  const held = [...hiddenWrites, ...(await Promise.all(deployment.replyingNodes.map(writesOn)))];
  for (const { node } of deployment.hosts) held.push(await deployment.writesIn(node.dir));
  return held.sort((a, b) => b.length - a.length);
}

/** @type {(whole: string[], part: string[]) => boolean} */
const contains = (whole, part) => part.every((write, i) => write === whole[i]);

/**
 * @param {Deployment} deployment
 * @param {string[]} writes
 * @returns {Promise<Copy | undefined>} one of the operator's copies from which a node loads these writes
 */
async function findCopy(deployment, writes) {
  for (const appendOnly of new Set([deployment.shape.appendOnly, false]))
    for (const host of deployment.hosts)
      for (const folder of copiesOf(host.node))
        if (contains(await deployment.writesIn(folder, appendOnly), writes))
          return { host, folder, appendOnly };
  return undefined;
}

/**
 * @param {string[][]} held
 * @param {History} history
 * @returns {Promise<boolean>} whether docs/recovery.md names this history as a limit of its choice
 */
async function defeatsChoice(held, { deployment, hasMasterRestarted }) {
  // A master of Redis 6.2 begins again with the offset 0. A later one would have lost writes, so the data would diverge.
  const resetsOffset = (await isServerOlderThan('7')) && !deployment.shape.appendOnly;
  return !held.every((writes) => contains(held[0], writes)) || (hasMasterRestarted && resetsOffset);
}

/**
 * @param {Deployment} deployment
 * @returns {Promise<string[]>} the master's writes, once the deployment is healthy and has replicated a further one
 */
async function keptBy(deployment) {
  const master = await deployment.healthyMaster();
  const kept = await writesOn(master);
  await deployment.write(master);
  return kept;
}

/**
 * All data that the deployment lacks must be in a copy, and the page must bring it back.
 * @param {string[][]} held
 * @param {History} history
 * @param {boolean} [needsCopy]
 * @returns {Promise<Result>}
 */
async function judge(held, history, needsCopy) {
  const { deployment } = history;
  const kept = await keptBy(deployment);
  let missing = held.filter((writes) => !contains(kept, writes));
  if (missing.length === 0) return 'newest data';

  while (missing.length > 0) {
    const copy = await findCopy(deployment, missing[0]);
    if (!copy) return 'lost writes';
    await restoreCopy(deployment, copy);
    const restored = await keptBy(deployment);
    assert.ok(contains(restored, missing[0]), `${copy.folder} is not restored`);
    missing = missing.filter((writes) => !contains(restored, writes));
  }
  return needsCopy || (await defeatsChoice(held, history)) ? 'restored from a copy' : 'wrong choice';
}

/**
 * Rejects if the advice does not lead to a healthy deployment.
 * @param {number} seed
 * @param {string} title of a scenario
 * @returns {Promise<{way: Way, result: Result, story: string}>}
 */
async function runRound(seed, title) {
  const scenario = SCENARIOS[title];
  const random = seeded(seed);
  const appendOnly = scenario.appendOnly ?? random(2) === 0;
  const shape = { appendOnly, priorities: PRIORITIES[random(PRIORITIES.length)] };
  const deployment = new Deployment(shape);
  /** @type {History | undefined} */
  let history;
  const story = () => `${JSON.stringify(shape)}: ${[title, ...(history?.events ?? [])].join('; ')}`;

  try {
    await deployment.start();
    history = new History(deployment, random);
    await scenario.play(history, deployment.hosts);
    const held = await heldAfter(history);

    const advice = scenario.way ? '' : await adviceOn(deployment);
    const way = scenario.way ?? (advice.includes('/recovery.md') ? 'page' : 'promotion');
    await WAYS[way](deployment, advice);
    return { way, result: await judge(held, history, scenario.needsCopy), story: story() };
  } catch (error) {
    throw new Error(`seed ${seed}, ${story()}\n${/** @type {Error} */ (error).message}`, { cause: error });
  } finally {
    await deployment.stop();
  }
}

module.exports = { runRound };
