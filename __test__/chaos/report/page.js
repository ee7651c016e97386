'use strict';

// Writes the tables of docs/failover/README.md, and the README's rows about failovers, from one run.

const os = require('node:os');
const { measuredVersion, writeReadmeRow, writeSection } = require('../../../scripts/published-figures');
const { faultById } = require('../faults');
const { REDIS_PY } = require('../workload');

/** @typedef {import('../types').Row} Row */
/** @typedef {import('../types').Summary} Summary */
/** @typedef {Record<string, (summary: Summary, row: Row) => string>} Columns */

/** @type {Record<import('../types').ClientName, string>} */
const NAMES = {
  native: '**this package**',
  ioredis: 'ioredis 5',
  'ioredis-failover': 'ioredis 5, `failoverDetector`',
  'ioredis-6': 'ioredis 6',
  'node-redis': 'node-redis',
  'redis-py': 'redis-py'
};

/** @param {number | null | undefined} value */
const count = (value) => Number(value).toLocaleString('en-US');

/** @param {Summary} summary */
const longestWrite = ({ longestStall, unsettled }) =>
  unsettled > 0 ? 'no reply' : `${(Number(longestStall) / 1000).toFixed(2)} s`;

/** @param {Summary} summary */
const rejected = ({ failed }) => count(Object.values(failed).reduce((sum, each) => sum + each, 0));

/** @type {Columns} */
const COMMON = {
  'longest write': longestWrite,
  acknowledged: ({ acknowledged }) => count(acknowledged),
  lost: ({ lost }) => count(lost),
  duplicated: ({ twice }) => count(twice),
  rejected
};

/** @type {Columns} */
const FAULT_COLUMNS = {
  ...COMMON,
  'reported as lost': ({ abandoned }, { client }) => (client === 'native' ? count(abandoned) : '-'),
  replayed: ({ madeAgain }, { client }) => (client === 'native' ? count(madeAgain) : '-'),
  'out of order': ({ outOfOrder }) => count(outOfOrder),
  'counter error': ({ counterError }) => count(counterError)
};

/** @type {Columns} */
const FLEET_COLUMNS = { ...COMMON, 'queue items lost': ({ extras }) => count(extras['items lost']) };

/** @param {Row[]} rows @param {Columns} columns */
function table(rows, columns) {
  const headings = ['fault', 'client', ...Object.keys(columns)];
  const lines = rows.map((row, i) => [
    row.id === rows[i - 1]?.id ? '' : row.fault,
    NAMES[row.client],
    ...Object.values(columns).map((cell) => (row.summary ? cell(row.summary, row) : 'run failed'))
  ]);
  const rule = headings.map((_, i) => (i < 2 ? '---' : '---:'));
  return [headings, rule, ...lines].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** @param {{flavour: string, version: string}} server @param {number} runs */
function describeRun({ flavour, version }, runs) {
  const versionOf = (/** @type {string} */ name) => require(`${name}/package.json`).version;
  return (
    `Measured on ${new Date().toISOString().slice(0, 10)} with \`npm run chaos -- --publish\`, ` +
    `${runs === 1 ? 'one run' : `${runs} runs`} for each row: ` +
    `${os.availableParallelism()} cores, ${os.type()} ${os.arch()}, Node.js ${process.versions.node}, ` +
    `${flavour}-server ${version}, this package ${measuredVersion()}, ` +
    `ioredis ${versionOf('ioredis')} and ${versionOf('ioredis-6')}, node-redis ${versionOf('redis')}, redis-py ${REDIS_PY}.`
  );
}

/**
 * @param {{flavour: string, version: string}} server
 * @param {Row[]} rows
 * @param {number} runs
 */
function writePage(server, rows, runs) {
  const page = 'docs/failover/README.md';
  const fleet = rows.filter(({ id }) => faultById(id).fleet);
  const faults = rows.filter((row) => !fleet.includes(row));
  writeSection(page, 'chaos', [describeRun(server, runs), table(faults, FAULT_COLUMNS)]);
  writeSection(page, 'fleet', [table(fleet, FLEET_COLUMNS)]);

  /** @param {string} id @param {(summary: Summary) => string} cell */
  const comparison = (id, cell) =>
    ['native', 'ioredis'].map((client) => {
      const summary = rows.find((row) => row.id === id && row.client === client)?.summary;
      return summary ? cell(summary) : 'run failed';
    });
  writeReadmeRow('Longest write when the master hangs', comparison('stop', longestWrite));
  writeReadmeRow(
    'Acknowledged writes lost',
    comparison('planned', ({ lost, acknowledged }) => `${count(lost)} of ${count(acknowledged)}`)
  );
}

module.exports = { writePage };
