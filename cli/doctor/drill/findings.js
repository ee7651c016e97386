'use strict';

// What a failover that the operator has started means for jambonz.

const { failoverFailure, ok, warning } = require('../../checks/finding');
const { SET_SOCKET_TIMEOUT } = require('../../checks/managed');
const { DOCS } = require('../../shared/docs');
const { counted } = require('../../terminal/text');
const { NOTICEABLE_PAUSE_MS, checkReads, checkWrites } = require('../failover-findings');
const { EXPIRY_SECONDS } = require('../test-writer');

/** @import { DrillFacts, DrillReport, DrillStep, Finding } from '../../checks/types' */

const PAGE = `${DOCS}/managed.md`;
const CHECK_JAMBONZ = `Check jambonz's counters, queues and trunks: ${DOCS}/helpers.md#after-a-fault`;
/** The recommended `socketTimeout` cannot shorten a pause below this. */
const SHORT_HANG_MS = 5000;

/** @type {Partial<Record<DrillStep, string>>} */
const BEHAVIOURS = {
  refused: 'refused writes',
  closed: 'closed the connection',
  silent: 'was silent',
  'cut-off': 'was cut off'
};

/** @param {number} ms */
const seconds = (ms) => `${(ms / 1000).toFixed(1)} s`;

/**
 * @param {DrillFacts} facts
 * @returns {DrillStep[]} what the first server did, in the order in which it began
 */
function stepsOfOldPrimary({ moments }) {
  const steps = moments.map(({ step }) => step);
  const before = steps.includes('reached') ? steps.slice(0, steps.indexOf('reached')) : steps;
  return [...new Set(before)].filter((step) => step in BEHAVIOURS);
}

/** @param {DrillFacts} facts */
const behaviourOf = (facts) =>
  new Intl.ListFormat('en').format(stepsOfOldPrimary(facts).map((step) => String(BEHAVIOURS[step])));

/**
 * @param {DrillFacts} facts
 * @returns {string | undefined} undefined if the client writes to another server
 */
function problemOf({ to, isWorking, stayedBehind, endedBy }) {
  if (to) return isWorking ? undefined : 'the client reached another server, but writes did not work there';
  if (stayedBehind) return 'the address leads to another server, but the client stayed on the old primary';
  return `the client had reached no other server when ${endedBy === 'signal' ? 'the drill was interrupted' : "the drill's time was up"}`;
}

/**
 * @param {DrillReport} facts
 * @returns {string}
 */
function adviceWithoutMove({ stayedBehind, isWorking, hasRunId, socketTimeout }) {
  if (stayedBehind && isWorking)
    return (
      'The old primary still answers, and what the apps write to it is lost. Restart the apps now. ' +
      `See ${PAGE}#which-writes-can-be-lost`
    );
  if (stayedBehind) {
    const restart = 'The apps probably still wait for the old primary too, so restart them.';
    return socketTimeout || !hasRunId
      ? `${restart} JAMBONES_REDIS_SOCKET_TIMEOUT works only if the server allows INFO and CLIENT ID.`
      : restart;
  }
  if (!isWorking)
    return "Writes did not work at the end, so the apps are probably affected too. Check the server in the service's console.";
  if (!hasRunId)
    return 'This server does not show its run id. If the service has finished a failover, the figures below describe it.';
  return (
    "Run the drill again, and start the failover with your service's own tools while doctor waits. " +
    'If the service has finished one, its proxy hides the change, and the figures below describe it.'
  );
}

/**
 * @param {DrillReport} facts
 * @returns {Finding}
 */
function checkMove(facts) {
  const { problem, hasRunId, isWorking } = facts;
  const behaviour = behaviourOf(facts);
  if (!problem) {
    const text = behaviour
      ? `the old primary ${behaviour}, and the client then reached another server`
      : 'the client reached another server before it noticed a fault of the old primary';
    return ok('primary-changed', text);
  }

  const text = behaviour ? `${problem}; the primary ${behaviour}` : problem;
  const mayHaveWorked = !hasRunId && isWorking;
  return (mayHaveWorked ? warning : failoverFailure)('failover-failed', text, adviceWithoutMove(facts));
}

/**
 * @param {DrillReport} facts
 * @returns {Finding[]}
 */
function checkHang(facts) {
  const steps = stepsOfOldPrimary(facts);
  const wasSwitchover = steps.includes('refused') && facts.silence < SHORT_HANG_MS;
  // The client leaves a server that is cut off even without the timeout, and need not lose the connection first.
  const wasCutOff = steps.includes('cut-off') || (facts.to && steps.length === 1);
  if (facts.socketTimeout || !steps.includes('silent') || wasSwitchover || wasCutOff) return [];
  const text =
    'the primary was silent, and an app waits for such a server for as long as its connection is open';
  return [warning('no-socket-timeout', text, SET_SOCKET_TIMEOUT)];
}

/**
 * @param {DrillReport} facts
 * @returns {Finding}
 */
function checkWaits(facts) {
  const { outage, readWait, unanswered } = facts;
  const rest = unanswered > 0 ? `; ${counted(unanswered, 'write')} had no reply at the end` : '';
  const text = `writes waited up to ${seconds(outage)}, and reads up to ${seconds(readWait)}${rest}`;
  if (Math.max(outage, readWait) <= NOTICEABLE_PAUSE_MS) return ok('outage', text);

  const effects = stepsOfOldPrimary(facts).includes('refused')
    ? 'While the old primary refuses writes, the limits on concurrent phone calls do not apply, and a read can miss a waiting write. '
    : '';
  return warning(
    'outage',
    text,
    `A phone call that needs a reply from Redis waits that long. ${effects}` +
      `So plan maintenance for a quiet time. See ${PAGE}#a-failover-in-the-log`
  );
}

/**
 * The client retries a read as the helpers retry their writes. If even a read has failed in flight, so have they.
 * @param {DrillReport} facts
 * @returns {{inFlight: number, failed: Record<string, number>}} the failures that only the test writes have, and
 *   those that jambonz has too
 */
function splitFailures({ failed, failedReads, retry }) {
  if (retry === 'never' || failedReads.ERR_REDIS_MAYBE_EXECUTED) return { inFlight: 0, failed };
  const { ERR_REDIS_MAYBE_EXECUTED: inFlight = 0, ...others } = failed;
  return { inFlight, failed: others };
}

/**
 * @param {DrillReport} facts
 * @returns {Finding[]}
 */
function checkTestWrites(facts) {
  const { inFlight, failed } = splitFailures(facts);
  const { written, unanswered, unchecked, lostAll } = facts;
  const cause = lostAll
    ? 'Even the first test write is missing, so the server has probably started empty or with old data.'
    : "The new primary had not received them, so the apps' writes of that time are missing too.";
  const findings = checkWrites(
    { ...facts, failed, written: written - inFlight - unanswered },
    `${cause} ${CHECK_JAMBONZ}`
  );

  if (unchecked !== undefined) {
    findings.push(
      warning(
        'writes-unchecked',
        `doctor cannot tell whether writes were lost, because no primary has answered at the end: ${unchecked}`,
        `The test key expires within ${EXPIRY_SECONDS / 60} minutes. Run doctor again when Redis is back.`
      )
    );
  }

  if (inFlight > 0) {
    findings.push(
      ok(
        'writes-in-flight',
        `${counted(inFlight, 'test write')} failed with ERR_REDIS_MAYBE_EXECUTED, because RPUSH is not safe to repeat. ` +
          "The helpers retry jambonz's writes of calls, counters and queues instead"
      )
    );
  }
  return findings;
}

/**
 * @param {DrillReport} facts
 * @returns {Finding[]}
 */
const checkDrill = (facts) => [
  checkMove(facts),
  ...checkHang(facts),
  checkWaits(facts),
  ...checkTestWrites(facts),
  ...checkReads(facts)
];

module.exports = { checkDrill, problemOf, seconds };
