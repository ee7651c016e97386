'use strict';

const { readArguments, readPattern, readPositiveInteger, refuse } = require('../../scripts/common/flags');
const { DECIDING_RUNS } = require('./verdict');

/** @typedef {import('./types').ClientName} ClientName */

/** @type {ClientName[]} */
const CLIENTS = ['native', 'ioredis', 'ioredis-failover', 'node-redis'];

/** @type {import('./types').Settings[]} */
const SETTINGS = ['documented', 'defaults'];
/** @type {Array<'sentinels' | 'managed'>} */
const DEPLOYMENTS = ['sentinels', 'managed'];
/** The results without Sentinels depend on no election, so they vary less. */
const PUBLISHED_RUNS = { sentinels: 5, managed: 3 };

const USAGE = `usage: npm run chaos -- [options]

Injects faults into Redis deployments while apps write, then checks every write.
Exits with 1 if this package misses a target. A time target must hold in the
median run, and any other target in every run.

  --deployments A,B
                   sentinels, or managed (a primary and a replica behind a name
                   that moves; needs root); default both
  --only REGEX     run the faults whose id matches
  --list           print the ids and targets of all faults
  --settings A,B   documented (the files in docs/operations) or defaults (those of
                   Redis); default both. The managed deployment has the defaults
  --runs N         run each fault N times, and print medians of times and sums of
                   counts (default 1, or ${DECIDING_RUNS} if that run misses only time targets;
                   with --publish ${PUBLISHED_RUNS.sentinels}, or ${PUBLISHED_RUNS.managed} for the managed deployment)
  --clients A,B    any of ${CLIENTS.join(', ')} (default native).
                   In the managed deployment, ioredis is realtimedb-helpers
  --compare        run all of these clients
  --down-after MS  use this down-after-milliseconds instead of 1000; faults other
                   than kill, stop and planned may then miss their targets
  --server PATH    use this redis-server or valkey-server (also REDIS_SERVER_BIN)
  --json           print the results as JSON; progress goes to stderr
  --verbose        print the events that the clients emitted
  --publish        run the faults and clients of docs/failover on Node.js 24, and
                   rewrite the tables of the chosen deployments (up to 25 minutes
                   for sentinels, and 10 for managed)
  --no-write       with --publish: print the results only`;

const OPTIONS = /** @type {const} */ ({
  deployments: { type: 'string' },
  only: { type: 'string' },
  settings: { type: 'string' },
  runs: { type: 'string' },
  clients: { type: 'string' },
  compare: { type: 'boolean' },
  'down-after': { type: 'string' },
  server: { type: 'string' },
  json: { type: 'boolean' },
  list: { type: 'boolean' },
  verbose: { type: 'boolean' },
  publish: { type: 'boolean' },
  'no-write': { type: 'boolean' }
});

/**
 * @template {string} T
 * @param {string} flag
 * @param {string} list
 * @param {T[]} known
 */
function readList(flag, list, known) {
  const wanted = /** @type {T[]} */ (list.split(',').map((name) => name.trim()));
  const unknown = wanted.find((name) => !known.includes(name));
  if (unknown !== undefined) refuse(USAGE, `${flag} takes ${known.join(', ')}, not "${unknown}"`);
  return wanted;
}

function readFlags() {
  const { values } = readArguments(USAGE, { options: OPTIONS });
  if (values.publish && (values.only || values.settings || values.clients || values.compare)) {
    refuse(
      USAGE,
      '--publish replaces whole tables, so it cannot be combined with --only, --settings, --clients or --compare'
    );
  }
  if (values.publish && values['down-after'])
    refuse(USAGE, '--publish cannot be combined with --down-after, because the pages name that value');

  const runs = readPositiveInteger(USAGE, '--runs', values.runs);
  const defaultRuns = values.publish ? PUBLISHED_RUNS : undefined;
  return {
    publish: values.publish ?? false,
    deployments: readList('--deployments', values.deployments ?? DEPLOYMENTS.join(), DEPLOYMENTS),
    only: readPattern(USAGE, '--only', values.only ?? '', 'i'),
    runs: runs ?? defaultRuns?.sentinels,
    managedRuns: runs ?? defaultRuns?.managed ?? 1,
    downAfter: readPositiveInteger(USAGE, '--down-after', values['down-after']),
    clients: values.compare ? CLIENTS : readList('--clients', values.clients ?? 'native', CLIENTS),
    settings: readList('--settings', values.settings ?? SETTINGS.join(), SETTINGS),
    server: values.server,
    json: values.json ?? false,
    list: values.list ?? false,
    verbose: values.verbose ?? false,
    write: Boolean(values.publish) && !values['no-write']
  };
}

module.exports = { readFlags };
