'use strict';

const { ensureBuilt } = require('../../scripts/build');
const { readArguments } = require('../../scripts/common/flags');
const { fail, say } = require('../../scripts/common/output');
const { SEED_OPTIONS, forEachSeed, readSeeds } = require('../support/seeds');

const USAGE = `usage: npm run recovery [-- options]
Applies faults to Sentinel deployments until they have no master or a wrong one, and follows doctor and docs/recovery.md.
It fails unless each deployment ends healthy, and the data of each disk and each node is in it, or can be restored from
a copy. It also fails if the page chooses an outdated node in a history that it does not name as a limit.
  --seeds N       the number of seeds (default 200)
  --first N       the first seed (default 1)
  --parallel N    the number of seeds that run at the same time (default 4)`;

async function main() {
  const { values } = readArguments(USAGE, { options: SEED_OPTIONS });
  const flags = readSeeds(USAGE, values, { seeds: 200, parallel: 4 });
  await ensureBuilt({ quick: true });
  const { runRound } = require('./round');
  const { scenarioOf } = require('./scenarios');

  /** @type {Record<string, number>} */
  const totals = {};
  await forEachSeed(flags, async (seed) => {
    const { way, result, story } = await runRound(seed, scenarioOf(seed)).catch((error) => ({
      way: 'error',
      result: 'not healthy',
      story: error.message
    }));
    const outcome = `${way}, ${result}`;
    totals[outcome] = (totals[outcome] ?? 0) + 1;
    say(`seed ${seed}: ${outcome} (${story})`);
    if (result !== 'newest data' && result !== 'restored from a copy') process.exitCode = 1;
  });

  for (const outcome of Object.keys(totals).sort()) say(`${totals[outcome]} ${outcome}`);
}

main().catch(fail);
