'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('../../lib/client/redis');
const { CommandLineError } = require('../terminal/command-line-error');
const { execute, prepare, deferSignals } = require('../failover/run');
const { describePlan, describeRefusal, createStepLog, questionFor } = require('../failover/messages');
const { confirmed } = require('../terminal/ask');
const { coloursFor } = require('../terminal/colours');
const { say, sayJson, write } = require('../terminal/say');
const { whileWriting } = require('./test-writer');
const { exitCode } = require('../checks');
const { checkPlannedFailover } = require('./failover-findings');
const { linesOf } = require('./report');
const { withoutInternalFields } = require('./report/json');
const { worstFirst } = require('../checks/order');

/** @typedef {import('../facts/types').Facts} Facts */
/** @typedef {import('../checks/types').FailoverFacts} FailoverFacts */

/** How long the test writer runs before and after the failover. */
const STEADY_WRITING_MS = 500;
/** How long to wait for the client's `failover` event. */
const REPORT_TIMEOUT_MS = 60_000;
const QUIT_TIMEOUT_MS = 1000;

/**
 * @param {any} client
 * @param {() => Promise<import('../failover/run').Outcome>} change
 */
async function observe(client, change) {
  await sleep(STEADY_WRITING_MS);
  // `events.once` would reject at the first `error` event.
  const report = new Promise((resolve) => client.once('failover', resolve));
  const reported = Promise.race([report, sleep(REPORT_TIMEOUT_MS, {}, { ref: false })]);
  try {
    const outcome = await change();
    const { early = false, moments = [] } = await reported;
    await sleep(STEADY_WRITING_MS);
    return { ...outcome, early, moments };
  } catch (error) {
    return { problem: /** @type {Error} */ (error).message, early: false, moments: [] };
  }
}

/**
 * @param {Facts} facts
 * @param {any} options of the app
 * @param {() => Promise<import('../failover/run').Outcome>} change
 * @returns {Promise<Omit<FailoverFacts, 'way'>>}
 */
async function measure(facts, options, change) {
  const client = new Redis({ ...options, lazyConnect: true });
  client.on('error', () => {});
  client.on('warning', () => {});

  try {
    await client.connect();
    const { minReplicas } = facts.nodes.find(({ role }) => role === 'master') ?? {};
    return { minReplicas, ...(await whileWriting(client, () => observe(client, change))) };
  } finally {
    await Promise.race([client.quit(), sleep(QUIT_TIMEOUT_MS)]);
    client.disconnect();
  }
}

/**
 * @param {import('../checks/types').Finding[]} findings
 * @param {{json?: boolean, failover?: FailoverFacts}} more
 */
function show(findings, { json, failover }) {
  const causes = findings.filter(({ consequence }) => !consequence);
  if (json) sayJson(withoutInternalFields({ exitCode: exitCode(findings), findings, failover }));
  else write(linesOf(causes, coloursFor(process.stdout)).join('\n'));
}

/**
 * @param {{facts: Facts, options: any, findings: import('../checks/types').Finding[]}} report of the checks that
 *   ran before the failover
 * @param {{yes?: boolean, json?: boolean}} flags
 * @returns {Promise<number>} the exit code
 */
async function run({ facts, options, findings: before }, { yes, json }) {
  if (exitCode(before) === 2 || facts.app?.blindSpots.length) {
    const reported = before.filter(({ level }) => level !== 'ok');
    show(json ? reported : worstFirst(reported), { json });
    throw new CommandLineError('No failover was started. Fix the problems above first.');
  }

  const { problems, prepared } = await prepare({ facts, findings: before, options }, { allowPlain: true });
  if (!prepared) throw new CommandLineError(describeRefusal(problems));

  try {
    if (!json) for (const line of [describePlan(prepared), ...prepared.denied]) say(line);
    if (!(await confirmed(questionFor('Continue?', { json }), { yes }))) return 1;

    const signal = deferSignals();
    const change = () => execute(prepared, { ...createStepLog(json ? undefined : say), signal });
    const measured = await measure(facts, options, change);

    const failover = { way: prepared.mode, ...measured };
    const findings = checkPlannedFailover(failover);
    show(findings, { json, failover });
    return exitCode(findings);
  } finally {
    prepared.topology.close();
  }
}

module.exports = { run };
