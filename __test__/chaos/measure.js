'use strict';

// Runs one fault as often as its rows need.

const { LIMIT_MS } = require('./context');
const { runFleet } = require('./fleet');
const { ANNOUNCEMENT } = require('./report/format');
const { isPictured, SPAN } = require('./report/picture');
const { APPS, SplitVote, runFault } = require('./run');
const { summarize } = require('./summary');
const { DECIDING_RUNS, missedTargets, needsAnotherRun, timingsOf } = require('./verdict');

/** @import { Case, ClientName, Fault, Outcome, Row } from './types' */

/** When a failure is detected depends on the time since a Sentinel's last PING, so the runs are spread over this period. */
const PING_PERIOD_MS = 1000;
const MOST_SPLIT_VOTES = 3;

/**
 * Other clients are measured for comparison. Only `redis-native failover` guarantees anything to them.
 * @param {Fault} fault
 * @param {ClientName} client
 */
const mustMeetTargets = (fault, client) => client === 'native' || fault.fleet === 'all';

/**
 * A run that ends without a result is reported, and the other runs still count.
 * @param {Case} measured
 * @param {object} how
 * @param {number} [how.runs] by default, one run, or more if it misses only time targets
 * @param {number} [how.downAfter] ms, instead of the fault's own value
 * @param {boolean} how.publish
 * @param {import('../../scripts/servers/server-config').TlsFiles} [how.tls] for the documented settings
 * @param {(line: string) => void} how.progress
 * @returns {Promise<Row[]>} one for each client
 */
async function measure({ fault, settings, clients }, { runs, downAfter, publish, tls, progress }) {
  const { id, title, against = ANNOUNCEMENT, targets } = fault;
  const common = {
    deployment: {
      settings,
      tls: settings === 'documented' ? tls : undefined,
      ...(downAfter && { downAfter })
    },
    limit: LIMIT_MS + (downAfter ?? 0),
    brief: publish
  };
  const span = publish && isPictured(id, clients[0]) ? SPAN : undefined;

  /** @type {Outcome[][]} for each client */
  const outcomes = clients.map(() => []);
  /** @type {string | undefined} */
  let error;
  let splitVotes = 0;
  const isUndecided = () =>
    runs === undefined &&
    error === undefined &&
    clients.some((client, i) => mustMeetTargets(fault, client) && needsAnotherRun(targets, outcomes[i]));

  for (let count = 0; count < (runs ?? 1) || isUndecided(); count++) {
    const delay = (PING_PERIOD_MS * count) / (runs ?? DECIDING_RUNS);
    try {
      const result = fault.fleet
        ? await runFleet(fault, common)
        : [await runFault(fault, clients[0], { ...common, apps: APPS, delay, span })];
      for (const [i, outcome] of result.entries()) outcomes[i].push(outcome);
    } catch (thrown) {
      if (thrown instanceof SplitVote && splitVotes < MOST_SPLIT_VOTES) {
        progress(`${title}: ${thrown.message}, so the run is repeated`);
        splitVotes++;
        count--;
        continue;
      }
      const lines = String(/** @type {Error} */ (thrown).message).split('\n');
      error = lines.find((line) => /^\w*Error\b/.test(line)) ?? lines[0];
    }
  }

  return outcomes.map((own, i) => ({
    id,
    fault: title,
    against,
    settings,
    client: clients[i],
    outcomes: own,
    timings: own.map((outcome) => timingsOf(targets, outcome)),
    summary: own.length > 0 ? summarize(own) : undefined,
    missed: missedTargets(targets, own).map(({ text }) => text),
    error,
    splitVotes
  }));
}

module.exports = { measure, mustMeetTargets };
