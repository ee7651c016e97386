'use strict';

const { ensureBuilt } = require('../../scripts/build');
const { readArguments } = require('../../scripts/common/flags');
const { fail, say } = require('../../scripts/common/output');
const { SEED_OPTIONS, checkCeiling, forEachSeed, readSeeds } = require('../support/seeds');

const USAGE = `usage: npm run recovery [-- options]
Applies random faults to Sentinel deployments until they have no master, runs doctor, and does what it says, with the
commands of docs/recovery.md. It fails unless each deployment ends healthy, with the newest data of any node. It counts
the histories that the page names as its limits, and fails if there are more than usual.
  --seeds N       the number of seeds (default 200)
  --first N       the first seed (default 1)
  --parallel N    the number of seeds that run at the same time (default 4)`;

/** The share of seeds that may lose writes because of a limit of the procedure. */
const EXEMPT_SHARE = 0.01;

async function main() {
  const { values } = readArguments(USAGE, { options: SEED_OPTIONS });
  const flags = readSeeds(USAGE, values, { seeds: 200, parallel: 4 });
  await ensureBuilt({ quick: true });
  const { runRound } = require('./round');

  /** @type {Record<string, number>} */
  const totals = {};
  let exempt = 0;
  await forEachSeed(flags, async (seed) => {
    const { way, result, story } = await runRound(seed).catch((error) => ({
      way: 'error',
      result: 'not healthy',
      story: error.message
    }));
    const outcome = `${way}, ${result}`;
    totals[outcome] = (totals[outcome] ?? 0) + 1;
    say(`seed ${seed}: ${outcome} (${story})`);
    if (result.startsWith('exempt')) exempt++;
    else if (result !== 'newest data') process.exitCode = 1;
  });

  for (const outcome of Object.keys(totals).sort()) say(`${totals[outcome]} ${outcome}`);
  checkCeiling('exempt', exempt, { share: EXEMPT_SHARE, seeds: flags.seeds.length });
}

main().catch(fail);
