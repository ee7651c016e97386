'use strict';

const path = require('node:path');
const { ensureBuilt } = require('../../scripts/build');
const { ensureDependencies, fail, readArguments, refuse, say } = require('../../scripts/lib');
const { describeStep } = require('./oracle');

const USAGE = `usage: npm run order [-- options]
Sends random commands of one client while faults overlap, and checks that they take effect in call order.
  --seeds N       the number of seeds (default 1000)
  --first N       the first seed (default 1)
  --parallel N    the number of seeds that run at the same time (default 8)
  --client NAME   ioredis, or the folder of another build of this package. ioredis skips seeds with a failover,
                  in which it loses writes
  --steps         print all requests and outcomes of a failing seed`;

function readFlags() {
  const text = { type: /** @type {const} */ ('string') };
  const { values } = readArguments(USAGE, {
    options: { seeds: text, first: text, parallel: text, client: text, steps: { type: 'boolean' } }
  });
  const count = (/** @type {'seeds' | 'first' | 'parallel'} */ name, /** @type {number} */ fallback) => {
    const value = Number(values[name] ?? fallback);
    return Number.isInteger(value) && value > 0
      ? value
      : refuse(USAGE, `--${name} must be a positive integer`);
  };
  return { ...values, seeds: count('seeds', 1000), first: count('first', 1), parallel: count('parallel', 8) };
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
  const seeds = Array.from({ length: flags.seeds }, (_, i) => flags.first + i)
    .filter((seed) => !isIoredis || conditionsOf(seed).failover === 'none')
    .values();
  const totals = { passed: 0, failed: 0, uncertain: 0, requests: 0, executed: 0 };
  const work = async () => {
    for (const seed of seeds) {
      const { conditions, steps, executed, difference, isUncertain } = await runRound(seed, createHelpers);
      totals.requests += steps.length;
      totals.executed += executed;
      const verdict = difference === undefined ? 'passed' : isUncertain ? 'uncertain' : 'failed';
      totals[verdict]++;
      if (verdict === 'passed') continue;
      if (flags.steps) say(steps.map((step, index) => `  ${index} ${describeStep(step)}`).join('\n'));
      say(`seed ${seed} ${verdict}: ${JSON.stringify(conditions)}\n${difference}\n`);
    }
  };
  await Promise.all(Array.from({ length: flags.parallel }, work));
  say(`${totals.executed} of ${totals.requests} requests were executed`);
  say(`${totals.uncertain} seeds differed after a lost connection or a reported loss, and prove nothing`);
  say(`${totals.passed} passed, ${totals.failed} failed`);
  if (totals.failed > 0) process.exitCode = 1;
}

main().catch(fail);
