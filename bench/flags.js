'use strict';

const { readArguments, readPattern, readPositiveInteger, refuse } = require('../scripts/common/flags');
const { MUSL_NODE_VERSION } = require('../scripts/cross/node');
const { VERSIONS, latestOf } = require('../scripts/downloads/node-versions');
const { CLIENTS } = require('./clients');
const { HISTORY } = require('./history');

/** What jambonz runs. */
const NODE = '24';
/** The page has a shorter section for this version. */
const NEWEST_NODE = '26';
const CLIENT_IDS = CLIENTS.map(({ id }) => id);

const USAGE = `usage: npm run bench -- [options]

Without options, measures everything in docs/performance on Node.js 24 and
rewrites its tables (about ten minutes). Partial runs only print their results.

  --quick          fewer cases and shorter rounds (about a minute)
  --only REGEX     run the cases whose id matches, including unpublished ones;
                   --only . runs all of them (about 45 minutes)
  --growth         measure how cost grows with value size and clients, and extreme loads
  --alpine         compare all clients on musl, as in Alpine, and on glibc, and
                   rewrite only that table (about five minutes, after the builds)
  --clients A,B    compare only these clients in the command cases:
                   ${CLIENT_IDS.slice(0, 4).join(', ')},
                   ${CLIENT_IDS.slice(4).join(', ')}
  --rounds N       rounds per case (default 3; more for phone calls and writes)
  --slice MS       length of a round per client (default 250, with --quick 120)
  --node MAJOR     use this version of Node.js, installed if necessary (default 24).
                   With 26, measure fewer cases, and rewrite only their tables
  --check          exit with 1 if a ratio is over 20 % worse than in earlier full
                   runs, if there is no such run to compare with, or if a
                   burst or a waitReplicas case misses its target
  --history FILE   where full runs record their ratios
                   (default target/bench-history.json)
  --write          rewrite docs/performance even after a partial run

Example ids: call-sentinel@200-60k, prompt@200-213k, write-sentinel-tls-incr@1,
wait-near, get64@100, burst-tls, background, updateCallStatus@50, listCalls-rtt,
backlog-demoted, memory-in-flight, loading, observers, growth-clients,
extreme-clients.`;

/** @param {string} line such as 24 */
function versionOf(line) {
  const version = latestOf(line);
  return (
    version ??
    refuse(
      USAGE,
      `--node must be one of ${VERSIONS.map((one) => one.split('.')[0]).join(', ')}, not "${line}"`
    )
  );
}

function readFlags() {
  const { values } = readArguments(USAGE, {
    options: {
      quick: { type: 'boolean', default: false },
      only: { type: 'string' },
      clients: { type: 'string' },
      rounds: { type: 'string' },
      slice: { type: 'string' },
      node: { type: 'string' },
      alpine: { type: 'boolean', default: false },
      growth: { type: 'boolean', default: false },
      history: { type: 'string', default: HISTORY },
      check: { type: 'boolean', default: false },
      write: { type: 'boolean', default: false }
    }
  });
  const alpine = Boolean(values.alpine);
  if (alpine && (values.growth || values.check || values.node !== undefined))
    refuse(USAGE, '--alpine cannot be combined with --growth, --check or --node');

  const quick = Boolean(values.quick);
  const isOtherNode = ![undefined, NODE, NEWEST_NODE].includes(values.node);
  const partial =
    isOtherNode || quick || values.growth || values.only !== undefined || values.clients !== undefined;
  const clients = values.clients?.split(',') ?? null;
  const unknown = clients?.find((id) => !CLIENT_IDS.includes(id));
  if (unknown !== undefined) refuse(USAGE, `--clients: unknown client "${unknown}"`);
  return {
    quick,
    only: values.only === undefined ? null : readPattern(USAGE, '--only', values.only),
    clients,
    rounds: readPositiveInteger(USAGE, '--rounds', values.rounds) ?? 3,
    slice: readPositiveInteger(USAGE, '--slice', values.slice) ?? (quick ? 120 : 250),
    // Both C libraries get the same version, so that nothing else differs.
    node: alpine ? MUSL_NODE_VERSION : versionOf(values.node ?? NODE),
    alpine,
    isNewestNode: values.node === NEWEST_NODE,
    growth: Boolean(values.growth),
    history: values.history,
    check: Boolean(values.check),
    write: Boolean(values.write) || !partial
  };
}

module.exports = { readFlags };
