'use strict';

// One seed of `npm run recovery`: a history, doctor's advice, and the data that is left after following it.

const assert = require('node:assert/strict');
const { findRedis } = require('../../scripts/servers/redis-binary');
const { seeded } = require('../../scripts/servers/seeded');
const { examine } = require('../support/examine');
const { Deployment, NOTICE_MS, waitFor, writesOn } = require('./deployment');
const { History } = require('./history');
const { followPage, followPromotion } = require('./operator');

/** @typedef {'newest data' | 'lost writes' | 'exempt: the data had diverged' | 'exempt: the master had restarted'} Result */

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
async function adviceOn({ env }) {
  let advice = '';
  await waitFor('doctor gives no way out', async () => {
    const { findings } = await examine(env);
    const first = findings.find(({ isFirst }) => isFirst);
    advice = first?.advice ?? '';
    return first ? undefined : JSON.stringify(findings.filter(({ level }) => level !== 'ok'));
  });
  return advice;
}

/**
 * @param {History} history
 * @returns {Promise<string[][]>} the writes in each node's memory and on its disk, beginning with the longest list
 */
async function copiesAfter({ deployment, hiddenWrites }) {
  const copies = [...hiddenWrites, ...(await Promise.all(deployment.replyingNodes.map(writesOn)))];
  for (const { node } of deployment.hosts) copies.push(await deployment.writesOnDisk(node));
  return copies.sort((a, b) => b.length - a.length);
}

/**
 * The exemptions are limits that docs/recovery.md names.
 * @param {string[]} kept
 * @param {string[][]} copies
 * @param {History} history
 * @returns {Promise<Result>}
 */
async function judge(kept, copies, { deployment, hasMasterRestarted }) {
  const isPartOf = (/** @type {string[]} */ whole) => (/** @type {string[]} */ part) =>
    part.every((write, i) => write === whole[i]);
  if (copies.every(isPartOf(kept))) return 'newest data';
  if (!copies.every(isPartOf(copies[0]))) return 'exempt: the data had diverged';

  // A master of Redis 6.2 begins again with the offset 0. A later one would have lost writes, so the data would diverge.
  const resetsOffset = (await findRedis()).version.startsWith('6.') && !deployment.shape.appendOnly;
  return hasMasterRestarted && resetsOffset ? 'exempt: the master had restarted' : 'lost writes';
}

/**
 * Rejects if the advice does not lead to a healthy deployment.
 * @param {number} seed
 * @returns {Promise<{way: 'promotion' | 'page', result: Result, story: string}>}
 */
async function runRound(seed) {
  const random = seeded(seed);
  const shape = { appendOnly: random(2) === 0, priorities: PRIORITIES[random(PRIORITIES.length)] };
  const deployment = new Deployment(shape);
  /** @type {History | undefined} */
  let history;
  const story = () => `${JSON.stringify(shape)}: ${history?.events.join('; ')}`;

  try {
    await deployment.start();
    history = new History(deployment, random);
    await history.play();
    const copies = await copiesAfter(history);

    // A single Sentinel can flag the master as down, but cannot replace it.
    if (deployment.runningSentinels.length === 1) await deployment.setDownAfter(NOTICE_MS);
    const advice = await adviceOn(deployment);
    await deployment.setDownAfter();

    const way = advice.includes('/recovery.md') ? 'page' : 'promotion';
    if (way === 'page') await followPage(deployment);
    else {
      assert.match(advice, /Wait until the Sentinels have promoted|SENTINEL FAILOVER/);
      await followPromotion(deployment, advice);
    }

    const master = await deployment.healthyMaster();
    const kept = await writesOn(master);
    await deployment.write(master);
    return { way, result: await judge(kept, copies, history), story: story() };
  } catch (error) {
    throw new Error(`seed ${seed}, ${story()}\n${/** @type {Error} */ (error).message}`, { cause: error });
  } finally {
    await deployment.stop();
  }
}

module.exports = { runRound };
