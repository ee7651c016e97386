'use strict';

const { ensureBuilt } = require('../../scripts/build');
const { fail, readArguments, refuse, say } = require('../../scripts/lib');

const USAGE = `usage: npm run verdicts [-- options]
Builds Sentinel deployments with random shapes and defects, and compares doctor's verdict with what an app gets when
the master's host is killed. It needs the loopback addresses of Linux.
  --seeds N       the number of seeds (default 300)
  --first N       the first seed (default 1)
  --parallel N    the number of seeds that run at the same time (default 4)`;

function readFlags() {
  const text = { type: /** @type {const} */ ('string') };
  const { values } = readArguments(USAGE, { options: { seeds: text, first: text, parallel: text } });
  const count = (/** @type {'seeds' | 'first' | 'parallel'} */ name, /** @type {number} */ fallback) => {
    const value = Number(values[name] ?? fallback);
    return Number.isInteger(value) && value > 0
      ? value
      : refuse(USAGE, `--${name} must be a positive integer`);
  };
  return { seeds: count('seeds', 300), first: count('first', 1), parallel: count('parallel', 4) };
}

async function main() {
  const flags = readFlags();
  await ensureBuilt({ quick: true });
  const { planOf, runRound } = require('./round');

  const seeds = Array.from({ length: flags.seeds }, (_, i) => flags.first + i).values();
  const totals = { right: 0, wrong: 0, 'cannot tell': 0 };
  const work = async () => {
    for (const seed of seeds) {
      const plan = planOf(seed);
      const { verdict, truth, findings } = await runRound(plan);
      const result = verdict === null ? 'cannot tell' : verdict === truth ? 'right' : 'wrong';
      totals[result]++;
      const defects = plan.defects.map(({ name }) => name).join('; ') || 'no defect';
      say(`seed ${seed} ${result}: it ${truth ? 'survives' : 'does not survive'} (${defects})`);
      if (result === 'wrong') say([JSON.stringify(plan), ...findings].join('\n'));
    }
  };
  await Promise.all(Array.from({ length: flags.parallel }, work));

  say(`${totals.right} right, ${totals.wrong} wrong, ${totals['cannot tell']} cannot tell`);
  if (totals.wrong > 0) process.exitCode = 1;
}

main().catch(fail);
