'use strict';

const { ensureBuilt } = require('../../scripts/build');
const { ensureDependencies, run } = require('../../scripts/lib');
const { latestOf, nodeProgram } = require('../../scripts/other-node');
const { temporaryFolder } = require('../../scripts/servers/child-registry');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { makeCertificates } = require('../../scripts/servers/tls-certificates');
const { FAULTS, faultById } = require('./faults');
const { readFlags } = require('./flags');
const { writePages } = require('./report/page');
const { sentence, terminalTable } = require('./report/terminal');
const { ANNOUNCEMENT } = require('./report/format');
const { FLEET, runFleet } = require('./fleet');
const { APPS, SplitVote, runFault } = require('./run');
const { summarize } = require('./summary');

/** @typedef {import('./types').Fault} Fault */
/** @typedef {import('./types').Row} Row */
/** @typedef {ReturnType<typeof readFlags>} Flags */

/** @typedef {{fault: Fault, settings: import('./types').Settings, clients: Flags['clients']}} Case one deployment */

/** @type {Flags['clients']} */
const MAIN = ['native', 'ioredis', 'ioredis-failover'];
/**
 * The rows of docs/failover. Five runs of each have to stay near 20 minutes.
 * @type {Array<[id: string, clients: Flags['clients'], settings?: Case['settings']]>}
 */
const PUBLISHED = [
  ['kill', [...MAIN, 'node-redis']],
  ['stop', [...MAIN, 'node-redis']],
  ['planned', MAIN],
  ['shutdown', ['native', 'ioredis']],
  ['lag-kill', ['native']],
  ['zone', ['native', 'ioredis']],
  ['lag-kill-wait', ['native']],
  ['planned-wait', ['native']],
  ['planned-wait', ['native'], 'defaults'],
  ['planned-min-replicas', ['native']],
  ['fleet', FLEET],
  ['fleet-plain', FLEET]
];
/** When a failure is detected depends on the time since a Sentinel's last PING, so the runs are spread over this period. */
const PING_PERIOD_MS = 1000;
const MOST_SPLIT_VOTES = 3;
/** The version that jambonz runs on. */
const PUBLISHED_NODE = '24';

/** @param {string} line */
const progress = (line) => process.stderr.write(`${line}\n`);

/** @param {import('./types').Outcome} outcome */
function printEvents({ events, lost, lostAt }) {
  if (lostAt) progress(`    ${lost} lost, acknowledged ${lostAt.from} to ${lostAt.to} ms after the fault`);
  for (const { at, name, detail } of events) {
    progress(`    ${((at - events[0].at) / 1000).toFixed(3)} s ${name} ${JSON.stringify(detail) ?? ''}`);
  }
}

/** @param {Flags} flags @returns {Case[]} */
function casesOf({ publish, only, clients, settings }) {
  const selected = FAULTS.filter(({ id }) => only.test(id));
  if (selected.length === 0)
    throw new Error(`--only ${only.source} matches no fault; --list prints their ids`);
  /** @type {typeof PUBLISHED} */
  const rows = publish
    ? PUBLISHED
    : settings.flatMap((each) => selected.map(({ id }) => [id, clients, each]));
  return rows.flatMap(([id, clients, settings = 'documented']) => {
    const fault = faultById(id);
    const groups = fault.fleet ? [FLEET] : clients.map((client) => [client]);
    return groups.map((clients) => ({ fault, settings, clients }));
  });
}

/**
 * A run that ends without a result is reported, and the other runs still count.
 * @param {Case} measured
 * @param {Flags} flags
 * @param {import('../../scripts/servers/server-config').TlsFiles} [tls] for the documented settings
 * @returns {Promise<Row[]>} one for each client
 */
async function measure({ fault, settings, clients }, { runs, verbose, publish }, tls) {
  const { id, title, against = ANNOUNCEMENT, targets } = fault;
  const deployment = { settings, tls: settings === 'documented' ? tls : undefined };
  /** @type {import('./types').Outcome[][]} */
  const results = [];
  /** @type {string | undefined} */
  let error;
  let splitVotes = 0;
  for (let count = 0; count < runs; count++) {
    const delay = (PING_PERIOD_MS * count) / runs;
    try {
      results.push(
        fault.fleet
          ? await runFleet(fault, { deployment, brief: publish })
          : [await runFault(fault, clients[0], { deployment, apps: APPS, delay, brief: publish })]
      );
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
  if (verbose) results.flat().forEach(printEvents);
  return clients.map((client, i) => {
    const outcomes = results.map((result) => result[i]);
    const summary = outcomes.length > 0 ? summarize(outcomes) : undefined;
    const missed = targets.filter((check) => summary && !check.holds(summary)).map(({ text }) => text);
    return { id, fault: title, against, settings, client, outcomes, summary, missed, error, splitVotes };
  });
}

/**
 * @param {Flags} flags
 * @param {{version: string, flavour: string, tls: boolean}} server
 */
async function runAll(flags, server) {
  const files = server.tls ? await makeCertificates(temporaryFolder('chaos-')) : undefined;
  if (!files) progress('This server was built without TLS, so the documented settings run in plain text.');
  /** @type {Row[]} */
  const rows = [];
  for (const each of casesOf(flags)) {
    const { fault, settings } = each;
    const reason = fault.unless?.({ ...server, settings });
    if (reason) progress(`${fault.title} | ${settings}: not run, ${reason}`);
    const measured = reason ? [] : await measure(each, flags, files && { ca: files.ca, ...files.server });
    rows.push(...measured);
    for (const row of measured) progress(sentence(row));
  }
  return rows;
}

/** @param {Fault} fault */
const describe = ({ id, title, targets }) =>
  [`${id}: ${title}`, ...targets.map(({ text }) => `    ${text}`)].join('\n');

async function main() {
  const flags = readFlags();
  if (flags.list) return process.stdout.write(`${FAULTS.map(describe).join('\n')}\n`);
  if (flags.server) process.env.REDIS_SERVER_BIN = flags.server;
  await ensureDependencies();
  await ensureBuilt();
  if (flags.publish && !process.versions.node.startsWith(`${PUBLISHED_NODE}.`)) {
    const node = await nodeProgram(String(latestOf(PUBLISHED_NODE)));
    process.exitCode = (await run(node, process.argv.slice(1))).code;
    return;
  }
  const found = await findRedis({ log: progress });
  const server = { ...found, tls: await supportsTls(found.server) };
  progress(`${server.flavour} ${server.version}: ${server.server}`);
  const rows = await runAll(flags, server);
  if (rows.length === 0) throw new Error('none of the selected faults can run on these settings');
  process.stdout.write(`${flags.json ? JSON.stringify(rows, null, 1) : `\n${terminalTable(rows)}`}\n`);
  // Other clients are measured for comparison. Only `redis-native failover` guarantees anything to them.
  const isPromise = (/** @type {Row} */ { id, client }) =>
    client === 'native' || faultById(id).fleet === 'all';
  const failures = rows.filter((row) => isPromise(row) && (row.error || row.missed.length > 0));
  if (flags.write) writePages({ server, rows, failures, runs: flags.runs });
  if (failures.length > 0) process.exitCode = 1;
}

main().catch((error) => {
  progress(error.message);
  process.exitCode = 1;
});
