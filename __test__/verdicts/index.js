'use strict';

const { ensureBuilt } = require('../../scripts/build');
const { readArguments } = require('../../scripts/common/flags');
const { fail, say } = require('../../scripts/common/output');
const { SEED_OPTIONS, checkCeiling, forEachSeed, readSeeds } = require('../support/seeds');

const USAGE = `usage: npm run verdicts [-- options]
Builds Sentinel deployments with random shapes and defects, and compares doctor's verdict with what an app gets when
the master's host is killed. It fails if a verdict is wrong, or if more seeds than usual end as "cannot tell".
It needs the loopback addresses of Linux.
  --seeds N       the number of seeds (default 300)
  --first N       the first seed (default 1)
  --parallel N    the number of seeds that run at the same time (default 4)`;

/** The share of seeds in which doctor gives no verdict, or has not examined the replica with the defect. */
const CANNOT_TELL_SHARE = 0.067;

async function main() {
  const { values } = readArguments(USAGE, { options: SEED_OPTIONS });
  const flags = readSeeds(USAGE, values, { seeds: 300, parallel: 4 });
  await ensureBuilt({ quick: true });
  const { planOf, runRound } = require('./round');

  const totals = { right: 0, wrong: 0, 'cannot tell': 0 };
  await forEachSeed(flags, async (seed) => {
    const plan = planOf(seed);
    const { verdict, truth, findings } = await runRound(plan);
    const result = verdict === null ? 'cannot tell' : verdict === truth ? 'right' : 'wrong';
    totals[result]++;
    const defects = plan.defects.map(({ name }) => name).join('; ') || 'no defect';
    say(`seed ${seed} ${result}: it ${truth ? 'survives' : 'does not survive'} (${defects})`);
    if (result === 'wrong') say([JSON.stringify(plan), ...findings].join('\n'));
  });

  say(`${totals.right} right, ${totals.wrong} wrong, ${totals['cannot tell']} cannot tell`);
  if (totals.wrong > 0) process.exitCode = 1;
  checkCeiling('cannot tell', totals['cannot tell'], { share: CANNOT_TELL_SHARE, seeds: flags.seeds.length });
}

main().catch(fail);
