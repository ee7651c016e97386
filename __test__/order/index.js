'use strict';

const path = require('node:path');
const { ensureBuilt } = require('../../scripts/build');
const { readArguments } = require('../../scripts/common/flags');
const { ensureDependencies } = require('../../scripts/common/npm-packages');
const { fail, say } = require('../../scripts/common/output');
const { SEED_OPTIONS, checkCeiling, forEachSeed, readSeeds } = require('../support/seeds');
const { describeStep } = require('./oracle');

const USAGE = `usage: npm run order [-- options]
Sends random commands of one client while faults overlap, and checks that they take effect in call order.
It also fails if more seeds than usual are uncertain, because those prove nothing.
  --seeds N       the number of seeds (default 1000)
  --first N       the first seed (default 1)
  --parallel N    the number of seeds that run at the same time (default 8)
  --client NAME   ioredis, or the folder of another build of this package. ioredis skips seeds with a failover,
                  in which it loses writes
  --steps         print all requests and outcomes of a failing seed`;

/** The share of seeds that differ after a lost connection or a reported loss. Most runs have none. */
const UNCERTAIN_SHARE = 0.002;

function readFlags() {
  const { values } = readArguments(USAGE, {
    options: { ...SEED_OPTIONS, client: { type: 'string' }, steps: { type: 'boolean' } }
  });
  return { ...values, ...readSeeds(USAGE, values, { seeds: 1000, parallel: 8 }) };
}

async function main() {
  const flags = readFlags();
  await ensureDependencies(['ioredis']);
  if (flags.client === undefined) await ensureBuilt({ quick: true });
  const { conditionsOf, helpersOnIoredis, runRound } = require('./round');
  const isIoredis = flags.client === 'ioredis';
  const createHelpers = isIoredis
    ? helpersOnIoredis
    : require(path.resolve(flags.client ?? `${__dirname}/../..`));
  const seeds = flags.seeds.filter((seed) => !isIoredis || conditionsOf(seed).failover === 'none');

  const totals = { passed: 0, failed: 0, uncertain: 0, requests: 0, executed: 0 };
  await forEachSeed({ ...flags, seeds }, async (seed) => {
    const { conditions, steps, executed, difference, isUncertain } = await runRound(seed, createHelpers);
    totals.requests += steps.length;
    totals.executed += executed;
    const verdict = difference === undefined ? 'passed' : isUncertain ? 'uncertain' : 'failed';
    totals[verdict]++;
    if (verdict === 'passed') return;
    if (flags.steps) say(steps.map((step, index) => `  ${index} ${describeStep(step)}`).join('\n'));
    say(`seed ${seed} ${verdict}: ${JSON.stringify(conditions)}\n${difference}\n`);
  });

  say(`${totals.executed} of ${totals.requests} requests were executed`);
  say(`${totals.uncertain} seeds differed after a lost connection or a reported loss, and prove nothing`);
  say(`${totals.passed} passed, ${totals.failed} failed`);
  if (totals.failed > 0) process.exitCode = 1;
  // The share was measured with this package.
  if (!isIoredis)
    checkCeiling('uncertain', totals.uncertain, { share: UNCERTAIN_SHARE, seeds: seeds.length });
}

main().catch(fail);
