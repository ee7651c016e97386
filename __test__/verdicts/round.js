'use strict';

// Builds one deployment from a seed, asks doctor, kills the master's host, and looks at what an app gets.

const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('../..');
const { until } = require('../../cli/shared/until');
const { seeded } = require('../../scripts/servers/seeded');
const { complaints, examine } = require('../support/examine');
const { DEFECTS, kill } = require('./defects');
const { DOWN_AFTER_MS, Deployment, NAME, PASSWORD, pick, randomShape } = require('./deployment');

/** @typedef {import('../../scripts/servers/redis-server').RedisServer} RedisServer */
/** @typedef {{name: string, replica: number, sentinel: number}} PlannedDefect */
/** @typedef {{shape: import('./deployment').Shape, defects: PlannedDefect[], leader: number}} Plan */

/** A Sentinel reconnects within a second, and then needs down-after-milliseconds to notice a defect. */
const NOTICE_MS = DOWN_AFTER_MS + 2000;
/** A failover takes about three seconds, so a deployment that has not recovered by then is taken for dead. */
const NEVER_MS = 10_000;
/** Only limits the wait for a deployment that is expected to recover. TILT mode lasts 30 s. */
const AT_LAST_MS = 50_000;
const REPLY_MS = 2000;
/** The leader gives the other replicas their new master about a second after the promotion. */
const RECONFIGURATION_MS = 4000;

/**
 * @param {number} seed
 * @returns {Plan}
 */
function planOf(seed) {
  const random = seeded(seed);
  const shape = randomShape(random);
  const replicas = shape.nodeHosts.length - 1;
  const [firstReplica, firstSentinel] = [random(replicas), random(shape.sentinelHosts.length)];

  /** @type {PlannedDefect[]} */
  const defects = [];
  const count = Math.min(pick(random, [0, 1, 1, 1, 2, 2]), replicas);
  while (defects.length < count) {
    const name = pick(random, Object.keys(DEFECTS));
    // Only one Sentinel can be made the leader.
    if (DEFECTS[name].leads && defects.some((other) => DEFECTS[other.name].leads)) continue;
    const replica = 1 + ((firstReplica + defects.length) % replicas);
    defects.push({ name, replica, sentinel: (firstSentinel + defects.length) % shape.sentinelHosts.length });
  }
  return { shape, defects, leader: random(60) };
}

/**
 * @param {Deployment} deployment
 * @returns {RedisServer[]} the servers of the master's host, or only the master if all Sentinels share a host
 */
function victimsOf({ nodes, sentinels }) {
  const [master] = nodes;
  if (sentinels.every(({ host }) => host === sentinels[0].host)) return [master];
  return [...nodes, ...sentinels].filter(({ host }) => host === master.host);
}

/**
 * Chance decides which Sentinel leads, and a split vote delays the failover by minutes. So all Sentinels but one get
 * a quorum that they cannot reach. They still report the master as down, and vote.
 * @param {Deployment} deployment
 * @param {Plan} plan
 */
async function appointLeader(deployment, { defects, leader }) {
  const victims = victimsOf(deployment);
  const remaining = deployment.sentinels.filter((one) => one.alive && !victims.includes(one));
  const marked = (/** @type {boolean} */ leads) =>
    defects
      .filter(({ name }) => DEFECTS[name].leads === leads)
      .map((one) => deployment.sentinels[one.sentinel]);
  const able = remaining.filter((one) => !marked(false).includes(one));
  const appointed = able.find((one) => marked(true).includes(one)) ?? able[leader % able.length];
  for (const other of able.filter((one) => one !== appointed))
    await other.cli('SENTINEL', 'SET', NAME, 'quorum', 99);
}

/**
 * @param {() => Promise<unknown>} attempt
 * @param {number} ms
 * @returns {Promise<boolean>} whether an attempt had a truthy result in time
 */
const succeedsWithin = async (attempt, ms) =>
  Boolean(await until(() => Promise.race([attempt().catch(() => false), sleep(REPLY_MS)]), ms, 100));

/**
 * @param {Deployment} deployment
 * @param {Plan} plan
 * @param {number} limitMs
 * @returns {Promise<boolean>} whether an app writes before and after the kill, and keeps its data
 */
async function survivesKill(deployment, { defects }, limitMs) {
  const app = new Redis({
    name: NAME,
    sentinels: deployment.sentinels.map(({ host, port }) => ({ host, port })),
    password: PASSWORD,
    sentinelPassword: PASSWORD,
    waitReplicas: deployment.shape.waitReplicas
  });
  app.on('error', () => {}).on('warning', () => {});
  try {
    if (!(await succeedsWithin(() => app.set('before', 'kept'), limitMs))) return false;
    await deployment.nodes[0].cli('WAIT', deployment.nodes.length, 500);

    await Promise.all(victimsOf(deployment).map(kill));
    if (!(await succeedsWithin(() => app.set('after', 'written'), limitMs))) return false;
    if (defects.some(({ name }) => DEFECTS[name].strikesLate)) {
      await sleep(RECONFIGURATION_MS);
      if (!(await succeedsWithin(() => app.set('later', 'written'), NEVER_MS))) return false;
    }
    return await succeedsWithin(async () => (await app.get('before')) === 'kept', REPLY_MS);
  } finally {
    app.disconnect();
  }
}

/**
 * @param {Plan} plan
 * @returns {Promise<{verdict: boolean | null, truth: boolean, findings: string[]}>}
 */
async function runRound(plan) {
  const deployment = new Deployment(plan.shape);
  try {
    await deployment.start();
    const { nodes, sentinels, env } = deployment;
    for (const { name, replica, sentinel } of plan.defects)
      await DEFECTS[name].apply({ deployment, replica: nodes[replica], sentinel: sentinels[sentinel] });
    // From Redis 7.0 on, a replica that cannot save exits at the next write.
    await nodes[0].cli('SET', 'first', 'write').catch(() => {});
    await sleep(NOTICE_MS);

    const report = await examine(env);
    await appointLeader(deployment, plan);
    const truth = await survivesKill(deployment, plan, report.survives ? AT_LAST_MS : NEVER_MS);

    // Doctor names a replica that it has not examined, and its verdict does not cover a defect of that replica.
    const unchecked = report.findings.find(({ id }) => id === 'failover-unchecked')?.text ?? '';
    const isUnchecked = (/** @type {RedisServer} */ { host, port }) => unchecked.includes(`${host}:${port}`);
    const isHidden = (/** @type {PlannedDefect} */ { name, replica }) =>
      !DEFECTS[name].sparesReplica && isUnchecked(nodes[replica]);
    const isUncovered = report.survives && !truth && plan.defects.some(isHidden);
    return { verdict: isUncovered ? null : report.survives, truth, findings: complaints(report) };
  } finally {
    await deployment.stop();
  }
}

module.exports = { planOf, runRound };
