'use strict';

const { ensureBuilt } = require('../../scripts/build');
const { ensureDependencies, run } = require('../../scripts/lib');
const { latestOf, nodeProgram } = require('../../scripts/other-node');
const { findRedis, supportsTls } = require('../../scripts/servers/redis-binary');
const { FAULTS, faultById } = require('./faults');
const { readFlags } = require('./flags');
const { writePage } = require('./report/page');
const { sentence, terminalTable } = require('./report/terminal');
const { ANNOUNCEMENT } = require('./report/format');
const { FLEET, runFleet } = require('./fleet');
const { APPS, runFault } = require('./run');
const { summarize } = require('./summary');

/** @typedef {import('./types').Fault} Fault */
/** @typedef {import('./types').Row} Row */
/** @typedef {ReturnType<typeof readFlags>} Flags */

/** The rows of docs/failover, by fault. The run has to stay under six minutes. @type {Record<string, Flags['clients']>} */
const PUBLISHED = {
  kill: ['native', 'ioredis', 'ioredis-failover', 'node-redis'],
  stop: ['native', 'ioredis', 'ioredis-failover', 'node-redis'],
  planned: ['native', 'ioredis', 'ioredis-failover', 'node-redis'],
  shutdown: ['native', 'ioredis'],
  'lag-kill': ['native', 'ioredis'],
  'lag-kill-wait': ['native'],
  zone: ['native', 'ioredis'],
  fleet: FLEET,
  'fleet-plain': FLEET
};
/** The version that jambonz runs on. */
const PUBLISHED_NODE = '24';

/** @param {string} line */
const progress = (line) => process.stderr.write(`${line}\n`);

/** @param {import('./types').Outcome} outcome */
function tell({ events, lost, lostAt }) {
  if (lostAt) progress(`    ${lost} lost, acknowledged ${lostAt.from} to ${lostAt.to} ms after the fault`);
  for (const { at, name, detail } of events) {
    progress(`    ${((at - events[0].at) / 1000).toFixed(3)} s ${name} ${JSON.stringify(detail) ?? ''}`);
  }
}

/**
 * @param {Fault} fault
 * @param {import('./types').ClientName[]} clients that are on the same deployment
 * @param {Flags} flags
 * @returns {Promise<Row[]>} one for each of them
 */
async function measure(fault, clients, { runs, verbose }) {
  const { id, title, against = ANNOUNCEMENT, targets } = fault;
  /** @type {Row[]} */
  const rows = clients.map((client) => ({ id, fault: title, against, client, outcomes: [], missed: [] }));
  try {
    for (let count = 0; count < runs; count++) {
      const outcomes = fault.fleet
        ? await runFleet(fault)
        : [await runFault(fault, clients[0], { apps: APPS })];
      for (const [i, outcome] of outcomes.entries()) {
        rows[i].outcomes.push(outcome);
        if (verbose) tell(outcome);
      }
    }
  } catch (error) {
    const lines = String(/** @type {Error} */ (error).message).split('\n');
    const reason = lines.find((line) => /^\w*Error\b/.test(line)) ?? lines[0];
    return rows.map((row) => ({ ...row, error: reason }));
  }
  return rows.map((row) => {
    const summary = summarize(row.outcomes);
    const missed = targets.filter((check) => !check.holds(summary)).map(({ text }) => text);
    return { ...row, summary, missed };
  });
}

/**
 * @param {Flags} flags
 * @param {{version: string, flavour: string, tls: boolean}} server
 */
async function runAll(flags, server) {
  /** @type {Row[]} */
  const rows = [];
  const faults = FAULTS.filter(({ id }) => (flags.publish ? id in PUBLISHED : flags.only.test(id)));
  if (faults.length === 0)
    throw new Error(`--only ${flags.only.source} matches no fault; --list prints their ids`);
  for (const fault of faults) {
    const reason = fault.unless?.(server);
    if (reason) progress(`${fault.title}: not run, ${reason}`);
    const chosen = flags.publish ? PUBLISHED[fault.id] : flags.clients;
    const groups = fault.fleet ? [FLEET] : chosen.map((client) => [client]);
    for (const clients of reason ? [] : groups) {
      const measured = await measure(fault, clients, flags);
      rows.push(...measured);
      for (const row of measured) progress(sentence(row));
    }
  }
  return rows;
}

async function main() {
  const flags = readFlags();
  if (flags.list)
    return process.stdout.write(`${FAULTS.map(({ id, title }) => `${id}: ${title}`).join('\n')}\n`);
  if (flags.server) process.env.REDIS_SERVER_BIN = flags.server;
  await ensureDependencies();
  await ensureBuilt();
  if (flags.publish && !process.versions.node.startsWith(`${PUBLISHED_NODE}.`)) {
    const node = await nodeProgram(String(latestOf(PUBLISHED_NODE)));
    process.exitCode = (await run(node, process.argv.slice(1))).code;
    return;
  }
  const server = await findRedis({ log: progress });
  progress(`${server.flavour} ${server.version}: ${server.server}`);
  const rows = await runAll(flags, { ...server, tls: await supportsTls(server.server) });
  process.stdout.write(`${flags.json ? JSON.stringify(rows, null, 1) : `\n${terminalTable(rows)}`}\n`);
  if (flags.write) writePage(server, rows, flags.runs);
  // Other clients are measured for comparison. Only `redis-native failover` guarantees anything to them.
  const isPromise = (/** @type {Row} */ { id, client }) =>
    client === 'native' || faultById(id).fleet === 'all';
  if (rows.some((row) => isPromise(row) && (row.error || row.missed.length > 0))) {
    process.exitCode = 1;
  }
}

main().catch((error) => {
  progress(error.message);
  process.exitCode = 1;
});
