'use strict';

const { SWAP_FIRST } = require('../checks/swap-first');
const { DOCS } = require('../shared/docs');

const INTERRUPTED = 'Interrupted before the failover started.';

/** What SENTINEL FAILOVER without a write pause means for clients other than this package. */
const UNPAUSED_FAILOVER_COST =
  'ioredis, node-redis and others lose what they write to the old master until they learn of the failover, ' +
  'which takes ioredis eight seconds or more';

const UNLESS_FAULT = 'unless this command or a server stalls or fails meanwhile';

/** @type {Record<import('./prepare').Mode, string>} */
const CONSEQUENCES = {
  held: `The writes of all clients are paused for one or two seconds, and no acknowledged write is lost, ${UNLESS_FAULT}.`,
  coordinated: `Valkey pauses the writes of all clients, and no acknowledged write is lost, ${UNLESS_FAULT}.`,
  plain: `Writes are not paused: ${UNPAUSED_FAILOVER_COST}.`
};

/**
 * @param {import('./prepare').Prepared} prepared
 * @param {string} [to] the requested replica
 */
function describePlan({ plan, mode }, to) {
  const { name, master, replicas, distantRttMs } = plan;
  const sentences = [
    `The master of "${name}" will be ${to ?? replicas.join(' or ')} instead of ${master}.`,
    CONSEQUENCES[mode]
  ];
  if (distantRttMs > 0 && mode === 'held') {
    sentences.push(`With round trips of ${Math.round(distantRttMs)} ms, the pause is some seconds longer.`);
  }
  return [...sentences, SWAP_FIRST].join(' ');
}

/**
 * @param {string} question
 * @param {{json?: boolean}} flags with `--json`, the warning has not been printed with the plan
 */
const questionFor = (question, { json }) => (json ? `${SWAP_FIRST} ${question}` : question);

/**
 * @param {string[]} problems
 * @returns {string[]} lines
 */
function describeRefusal(problems) {
  const lines = ['No failover was started:', ...problems];
  if (problems.some((problem) => problem.includes('NOPERM'))) {
    lines.push(
      'This user may not change the master. ' +
        `Set the same variables to the credentials of an operator: ${DOCS}/operations.md#users`
    );
  }
  if (problems.some((problem) => problem.includes('unknown command'))) {
    lines.push(
      'Writes cannot be protected without these commands. ' +
        'Remove their rename-command lines, and restrict them with an ACL instead.'
    );
  }
  return lines;
}

/**
 * @param {string[]} masters the same address from each Sentinel that has replied
 * @param {import('./topology').Topology} topology
 */
function describeAgreement(masters, { sentinels }) {
  const count = masters.length === sentinels.length ? 'all' : `${masters.length} of ${sentinels.length}`;
  return `${count} Sentinels report ${masters[0]}`;
}

/** @param {string} cause */
const describeLoss = (cause) => `Acknowledged writes may be lost: ${cause}.`;

/** @param {string} address of the promoted node */
const describeLostMaster = (address) =>
  `${address} no longer confirms its role as master, so the Sentinels may promote another node. ` +
  'Stop no other node, and run redis-native doctor.';

/** @param {string[]} sentences with or without their full stops */
const joinSentences = (sentences) => sentences.reduce((text, next) => `${text.replace(/\.$/, '')}. ${next}`);

/**
 * Records the steps of a failover with their times, and shows them as they happen.
 * @param {(text: string, prefix: string) => void} [show]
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

module.exports = {
  INTERRUPTED,
  UNPAUSED_FAILOVER_COST,
  createStepLog,
  describeAgreement,
  describeLoss,
  describeLostMaster,
  describePlan,
  describeRefusal,
  joinSentences,
  questionFor
};
