'use strict';

const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const { createClient } = require('../connection/create-client');
const { CommandLineError } = require('../terminal/command-line-error');
const { prepare, prepareAgain } = require('../failover/prepare');
const { execute } = require('../failover/run');
const {
  describePlan,
  describeRefusal,
  createStepLog,
  joinSentences,
  questionFor
} = require('../failover/messages');
const { confirmed } = require('../terminal/ask');
const { coloursFor } = require('../terminal/colours');
const { say, sayJson, write } = require('../terminal/say');
const { deferSignals } = require('../terminal/signals');
const { runDrill } = require('./drill');
const { TestWriter } = require('./test-writer');
const { exitCode } = require('../checks');
const { checkPlannedFailover } = require('./failover-findings');
const { linesOf } = require('./report');
const { withoutInternalFields } = require('./report/json');
const { worstFirst } = require('../checks/order');

/** @import { AppOptions, Client } from '../connection/types' */
/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('../checks/types').FailoverFacts} FailoverFacts */
/** @typedef {(signal: AbortSignal) => Promise<import('../failover/run').Outcome>} Change */

const WRITE_INTERVAL_MS = 5;
/** How long the test writer runs before and after the failover. */
const STEADY_WRITING_MS = 500;
/** How long to wait for the client's `failover` event. */
const REPORT_TIMEOUT_MS = 60_000;
const QUIT_TIMEOUT_MS = 1000;

/**
 * @param {Client} client
 * @param {Change} change
 * @param {AbortSignal} signal
 * @returns {Promise<Partial<FailoverFacts> & Pick<FailoverFacts, 'early' | 'moments'>>}
 */
async function observe(client, change, signal) {
  await sleep(STEADY_WRITING_MS);
  // `events.once` would reject at the first `error` event.
  const report = new Promise((resolve) => client.once('failover', resolve));
  const givenUp = Promise.race([sleep(REPORT_TIMEOUT_MS, {}, { ref: false }), once(signal, 'abort')]);
  try {
    const outcome = await change(signal);
    const { early = false, moments = [] } = await Promise.race([report, givenUp]);
    await sleep(STEADY_WRITING_MS);
    return { ...outcome, early, moments };
  } catch (error) {
    return { problem: /** @type {Error} */ (error).message, early: false, moments: [] };
  }
}

/**
 * @param {Facts} facts
 * @param {AppOptions} options of the app
 * @param {Change} change
 * @returns {Promise<Omit<FailoverFacts, 'way'>>}
 */
async function measure(facts, options, change) {
  const client = createClient({ ...options, lazyConnect: true });
  client.on('error', () => {});
  client.on('warning', () => {});

  let summary = ['No failover was started.'];
  try {
    await client.connect();
    const { signal } = deferSignals();
    const { minReplicas } = facts.nodes.find(({ role }) => role === 'master') ?? {};
    const writer = new TestWriter(client);
    await writer.start(WRITE_INTERVAL_MS);
    const observed = await observe(client, change, signal).finally(() => writer.stop());
    const { problem, to, notes = [] } = observed;
    summary = [
      problem ? `No new master was confirmed: ${problem}` : `${to} has become the master.`,
      ...notes
    ];
    return { minReplicas, ...observed, ...writer.summarize(await writer.takeItems(client)) };
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    throw new CommandLineError(
      joinSentences([
        ...summary,
        `The test writes cannot be checked: ${message}`,
        'Their key expires by itself.'
      ])
    );
  } finally {
    await Promise.race([Promise.allSettled([client.quit()]), sleep(QUIT_TIMEOUT_MS)]);
    client.disconnect();
  }
}

/**
 * @param {import('../checks/types').Finding[]} findings
 * @param {{json?: boolean, failover?: FailoverFacts | import('../checks/types').DrillReport}} more
 */
function show(findings, { json, failover }) {
  const causes = findings.filter(({ consequence }) => !consequence);
  if (json) sayJson(withoutInternalFields({ exitCode: exitCode(findings), findings, failover }));
  else write(linesOf(causes, coloursFor(process.stdout)).join('\n'));
}

/** @param {Awaited<ReturnType<typeof prepare>>} result */
function unlessRefused({ problems, prepared }) {
  if (!prepared) throw new CommandLineError(describeRefusal(problems));
  return prepared;
}

/**
 * @param {{facts: Facts, options?: AppOptions, findings: import('../checks/types').Finding[]}} report of the checks
 *   that ran before the failover
 * @param {{yes?: boolean, json?: boolean}} flags
 * @returns {Promise<number>} the exit code
 */
async function run({ facts, options, findings: before }, { yes, json }) {
  if (exitCode(before) === 2 || facts.app?.blindSpots.length) {
    const reported = before.filter(({ level }) => level !== 'ok');
    show(json ? reported : worstFirst(reported), { json });
    throw new CommandLineError('No failover was started. Fix the problems above first.');
  }

  if (options && !options.sentinels) {
    const { findings, failover } = await runDrill({ facts, options, findings: before }, { json });
    show(findings, { json, failover });
    return exitCode(findings);
  }

  const request = { allowPlain: true };
  let prepared = unlessRefused(await prepare({ facts, findings: before, options }, request));
  try {
    if (!json) for (const line of [describePlan(prepared), ...prepared.denied]) say(line);
    if (!(await confirmed(questionFor('Continue?', { json }), { yes }))) return 1;
    if (!yes) prepared = unlessRefused(await prepareAgain(prepared, request));

    /** @type {Change} */
    const change = (signal) => execute(prepared, { ...createStepLog(json ? undefined : say), signal });
    const measured = await measure(facts, prepared.options, change);

    const failover = { way: prepared.mode, ...measured };
    const findings = checkPlannedFailover(failover);
    show(findings, { json, failover });
    return exitCode(findings);
  } finally {
    prepared.topology.close();
  }
}

module.exports = { run };
