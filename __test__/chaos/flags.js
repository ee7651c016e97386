'use strict';

const { readArguments, readPattern, refuse } = require('../../scripts/lib');

/** @typedef {import('./types').ClientName} ClientName */

/** @type {ClientName[]} */
const CLIENTS = ['native', 'ioredis', 'ioredis-failover', 'node-redis'];

const USAGE = `usage: npm run chaos -- [options]

Injects faults into a Sentinel deployment while three apps write the same keys,
then checks every write. Exits with 1 if this package misses a target.

  --only REGEX     run the faults whose id matches
  --list           print the ids of all faults
  --runs N         repeat each fault; report medians of times and sums of counts (default 1)
  --clients A,B    any of ${CLIENTS.join(', ')} (default native)
  --compare        run all of these clients
  --server PATH    use this redis-server or valkey-server (also REDIS_SERVER_BIN)
  --json           print the results as JSON; progress goes to stderr
  --verbose        print the events that the clients emitted
  --publish        run the faults and clients of docs/failover on Node.js 24, and
                   rewrite its tables (about five minutes)
  --no-write       with --publish: print the results only`;

const OPTIONS = /** @type {const} */ ({
  only: { type: 'string' },
  runs: { type: 'string' },
  clients: { type: 'string' },
  compare: { type: 'boolean' },
  server: { type: 'string' },
  json: { type: 'boolean' },
  list: { type: 'boolean' },
  verbose: { type: 'boolean' },
  publish: { type: 'boolean' },
  'no-write': { type: 'boolean' }
});

/** @param {string | undefined} list @returns {ClientName[]} */
function readClients(list) {
  const wanted = (list ?? 'native').split(',').map((name) => name.trim());
  const unknown = wanted.find((name) => !CLIENTS.includes(/** @type {ClientName} */ (name)));
  if (unknown !== undefined) refuse(USAGE, `no such client: ${unknown}`);
  return /** @type {ClientName[]} */ (wanted);
}

/** @param {string | undefined} text */
function readRuns(text) {
  const runs = Number(text ?? 1);
  if (!Number.isInteger(runs) || runs < 1) refuse(USAGE, `--runs must be a positive integer, not "${text}"`);
  return runs;
}

function readFlags() {
  const { values } = readArguments(USAGE, { options: OPTIONS });
  if (values.publish && (values.only || values.clients || values.compare)) {
    refuse(
      USAGE,
      '--publish replaces whole tables, so it cannot be combined with --only, --clients or --compare'
    );
  }
  return {
    publish: values.publish ?? false,
    only: readPattern(USAGE, '--only', values.only ?? '', 'i'),
    runs: readRuns(values.runs),
    clients: values.compare ? CLIENTS : readClients(values.clients),
    server: values.server,
    json: values.json ?? false,
    list: values.list ?? false,
    verbose: values.verbose ?? false,
    write: Boolean(values.publish) && !values['no-write']
  };
}

module.exports = { readFlags };
