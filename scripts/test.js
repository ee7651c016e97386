'use strict';

const { findRedis } = require('./servers/redis-binary');
const { ensureBuilt } = require('./build');
const { ensureDependencies, readArguments, refuse, say, since } = require('./lib');
const { VERSIONS, latestOf } = require('./other-node');
const { allSteps, oneCheck } = require('./test-steps');

/** @param {string} version @returns {string} such as 24 */
const lineOf = (version) => version.split('.')[0];

const USAGE = `usage: npm test [-- [--only js|rust|lint] [--also VERSION] [test file ...]]
  --also VERSION  also run the JavaScript tests on this major version of Node.js: ${VERSIONS.map(lineOf).join(', ')}`;

/** @typedef {import('./test-steps').Counts} Counts */
/** @typedef {{name: string, counts: Counts, duration: string}} Result */

function choice() {
  const { values, positionals } = readArguments(USAGE, {
    options: { only: { type: 'string' }, also: { type: 'string' } },
    allowPositionals: true
  });
  // Naming a test file implies --only js.
  const only = values.only ?? (positionals.length > 0 ? 'js' : undefined);
  if (only !== undefined && !['js', 'rust', 'lint'].includes(only))
    return refuse(USAGE, `--only must be js, rust or lint, not "${only}"`);
  const other = values.also === undefined ? undefined : latestOf(values.also);
  if (values.also !== undefined && other === undefined)
    return refuse(USAGE, `--also must be one of the major versions below, not "${values.also}"`);
  const isThis = other !== undefined && lineOf(other) === lineOf(process.versions.node);
  return { only, files: positionals, other: isThis ? undefined : other };
}

/**
 * @param {string} name
 * @param {() => Promise<Counts>} execute an exception counts as a failure
 * @returns {Promise<Result>}
 */
async function step(name, execute) {
  say(`\n=== ${name}`);
  const start = performance.now();
  const counts = await execute().catch((error) => {
    say(error.message);
    return oneCheck(false);
  });
  const duration = since(start);
  say(`--- ${name}: ${counts.failed > 0 ? 'FAILED' : 'ok'}, ${duration}`);
  return { name, counts, duration };
}

async function redisServer() {
  const { server, version, flavour } = await findRedis({ log: say });
  say(`${flavour} ${version}: ${server}`);
  // Saves each test file the search for a server.
  process.env.REDIS_SERVER_BIN = server;
}

/** @param {string | undefined} only */
function preparations(only) {
  /** @type {Array<[string, () => Promise<void>]>} */
  const all = [['npm packages', ensureDependencies]];
  if (only === undefined || only === 'js')
    all.push(['native addon', () => ensureBuilt()], ['redis server', redisServer]);
  return all;
}

/** @returns {Promise<Result[]>} up to the first failed preparation, or of everything */
async function runAll() {
  const { only, files, other } = choice();
  /** @type {Result[]} */
  const results = [];
  for (const [name, prepare] of preparations(only)) {
    const result = await step(name, async () => {
      await prepare();
      return oneCheck(true);
    });
    results.push(result);
    if (result.counts.failed > 0) return results;
  }
  for (const { name, group, execute } of allSteps(files, other)) {
    if (only === undefined || only === group) results.push(await step(name, execute));
  }
  return results;
}

/** @param {Result[]} results */
function report(results) {
  say('\n=== summary');
  for (const { name, counts, duration } of results) {
    const { passed, failed, skipped } = counts;
    const verdict = failed > 0 ? 'FAILED' : 'ok    ';
    const details = `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`;
    say(`${verdict} ${name} (${duration}): ${details}`);
  }
  const total = (/** @type {'passed' | 'failed'} */ key) =>
    results.reduce((sum, { counts }) => sum + counts[key], 0);
  // The last line is the verdict, for people and for programs that read only the end.
  say(`\n${total('passed')} passed, ${total('failed')} failed`);
  if (total('failed') > 0) process.exitCode = 1;
}

runAll().then(report, (error) => {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
});
