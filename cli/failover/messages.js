'use strict';

const { DOCS } = require('../shared/docs');

/** What a plain SENTINEL FAILOVER means for clients other than this package. */
const UNPAUSED_FAILOVER_COST =
  'ioredis, node-redis and others lose what they write to the old master until the Sentinels make it a replica, eight seconds later or more';

/** @type {Record<import('./run').Mode, string>} */
const CONSEQUENCES = {
  held: 'The writes of all clients wait for one or two seconds, and no acknowledged one is lost.',
  coordinated: 'Valkey lets the writes of all clients wait, and no acknowledged one is lost.',
  plain: `Writes do not wait: ${UNPAUSED_FAILOVER_COST}.`
};

/** @param {import('./run').Prepared} prepared @param {string} [to] */
function describePlan({ plan, mode }, to) {
  const { name, master, replicas } = plan;
  const far =
    plan.distance > 0 && mode === 'held'
      ? ` With round trips of ${Math.round(plan.distance)} ms, they wait some seconds longer.`
      : '';
  return `The master of "${name}" will be ${to ?? replicas.join(' or ')} instead of ${master}. ${CONSEQUENCES[mode]}${far}`;
}

/** @param {string[]} problems @returns {string[]} lines */
const describeRefusal = (problems) => [
  'No failover was started:',
  ...problems,
  ...(problems.some((problem) => problem.includes('NOPERM'))
    ? [
        `The user of the apps may not change the master. Set their variables to the credentials of an operator: ${DOCS}/operations.md#who-may-do-what`
      ]
    : [])
];

/**
 * Records the steps, and shows them as they happen.
 * @param {(text: string, head: string) => void} [show]
 */
function createStepLog(show = () => {}) {
  /** @type {{at: number, text: string}[]} */
  const steps = [];
  const start = performance.now();
  const log = (/** @type {string} */ text) => {
    const at = Math.round(performance.now() - start);
    steps.push({ at, text });
    show(text, `${String(at).padStart(6)} ms  `);
  };
  return { steps, log };
}

module.exports = { UNPAUSED_FAILOVER_COST, describePlan, describeRefusal, createStepLog };
