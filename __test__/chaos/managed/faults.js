'use strict';

// What happens to the old primary of a managed service, and the targets of this package.

const { setTimeout: sleep } = require('node:timers/promises');

/** @import { ManagedDeployment } from '../../../scripts/servers/managed-deployment' */
/** @import { Fault, Target } from './types' */

/** When the name moves, in ms after the promotion. */
const [SOON, LATE] = [3000, 30_000];
const LAG_MS = 500;
/** This leaves a busy machine some time beyond the two seconds for which a read waits. */
const LONGEST_WAIT_MS = 5000;

/** @type {Target} */
const nothingTwice = { text: 'nothing is executed twice', holds: ({ twice }) => twice === 0 };

/** @type {Target} */
const nothingFails = {
  text: 'no write and no read fails',
  holds: ({ failedWrites, failedReads }) => failedWrites + failedReads === 0
};

/** @type {Target} */
const callsGoOn = {
  text: `no read and no count of a phone call waits for over ${LONGEST_WAIT_MS / 1000} s`,
  holds: ({ longestRead, longestCount }) => Math.max(longestRead, longestCount) <= LONGEST_WAIT_MS
};

/** @type {Target} */
const counterIsRight = {
  text: 'the counter of phone calls ends at 0',
  holds: ({ counter }) => counter === 0
};

/** @type {Target} */
const lossIsLogged = {
  text: 'an app that has lost a write logs that when it reaches the new primary',
  holds: ({ lost, hasResumed, log }) =>
    lost === 0 ||
    !hasResumed ||
    log.some((line) => /^error .*acknowledged writes are possibly lost/.test(line))
};

/** @type {Target} */
const resumes = {
  text: 'the app continues on the new primary, and every promise settles',
  holds: ({ hasResumed, unsettled }) => hasResumed && unsettled === 0
};

/** @type {Target} */
const nothingLost = { text: 'no item is lost', holds: ({ missing }) => missing === 0 };

/** @type {Target} */
const onlyUnreplicatedLost = {
  text: 'no write is lost that began after the promotion',
  holds: ({ lostAfterPromotion }) => lostAfterPromotion === 0
};

const DEMOTION = {
  inject: (/** @type {ManagedDeployment} */ deployment) => deployment.switchOver(),
  targets: [resumes, nothingFails, nothingLost, nothingTwice, callsGoOn, counterIsRight]
};
const TARGETS_OF_CRASH = [nothingFails, onlyUnreplicatedLost, lossIsLogged, nothingTwice];

/** @param {ManagedDeployment} deployment */
function killPrimary({ primary }) {
  primary.kill();
  return primary.exited;
}

/** @type {Fault[]} in the order of the table */
const FAULTS = [
  { id: 'managed-demoted', title: 'is demoted', ...DEMOTION },
  {
    id: 'managed-demoted-closing',
    title: 'is demoted, and closes the connection',
    closing: 'after the refusal',
    ...DEMOTION
  },
  {
    id: 'managed-demoted-silent',
    title: 'is demoted, and closes the connection without a reply',
    closing: 'without a reply',
    ...DEMOTION
  },
  {
    id: 'managed-killed',
    title: 'is killed',
    inject: (deployment) => killPrimary(deployment).then(() => deployment.promoteReplica()),
    targets: [resumes, ...TARGETS_OF_CRASH]
  },
  {
    id: 'managed-lagging',
    title: 'is killed, and its replica lags',
    moves: [SOON],
    async inject(deployment) {
      await deployment.promoteReplica();
      await sleep(LAG_MS);
      await killPrimary(deployment);
    },
    targets: [resumes, ...TARGETS_OF_CRASH]
  },
  {
    id: 'managed-cut-off',
    title: 'is cut off',
    inject(deployment) {
      deployment.cutOffPrimary();
      return deployment.promoteReplica();
    },
    targets: [resumes, ...TARGETS_OF_CRASH]
  },
  {
    id: 'managed-hung',
    title: 'hangs',
    inject(deployment) {
      deployment.primary.pause();
      return deployment.promoteReplica();
    },
    targets: [
      { ...resumes, text: `with JAMBONES_REDIS_SOCKET_TIMEOUT, ${resumes.text}`, only: 'native-timeout' },
      ...TARGETS_OF_CRASH
    ]
  }
];

/** @param {string} id */
function faultById(id) {
  const fault = FAULTS.find((candidate) => candidate.id === id);
  if (!fault) throw new Error(`no such fault: ${id}`);
  return fault;
}

module.exports = { FAULTS, LATE, SOON, faultById };
