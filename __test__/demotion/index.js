'use strict';

const path = require('node:path');
const { ensureBuilt } = require('../../scripts/build');
const { readArguments } = require('../../scripts/common/flags');
const { fail, say } = require('../../scripts/common/output');
const { ROOT } = require('../../scripts/common/root');
const { SEED_OPTIONS, forEachSeed, readSeeds } = require('../support/seeds');
const { conditionsOf, runRound } = require('./round');

const USAGE = `usage: npm run demotion [-- options]
Calls random helpers while their primary is demoted, and checks their results, their order and their deadlines.
  --seeds N       the number of seeds (default 300)
  --first N       the first seed (default 1)
  --parallel N    the number of seeds that run at the same time (default 9)
  --client FOLDER another build of this package`;

const SHOWN_FAULTS = 5;

async function main() {
  const { values } = readArguments(USAGE, { options: { ...SEED_OPTIONS, client: { type: 'string' } } });
  const flags = readSeeds(USAGE, values, { seeds: 300, parallel: 9 });
  if (values.client === undefined) await ensureBuilt({ quick: true });
  const createHelpers = require(path.resolve(values.client ?? ROOT));

  const totals = { failed: 0, calls: 0, overtakingReads: 0 };
  await forEachSeed(flags, async (seed) => {
    const { faults, calls, overtakingReads } = await runRound(seed, createHelpers);
    totals.calls += calls;
    totals.overtakingReads += overtakingReads;
    if (faults.length === 0) return;
    totals.failed++;
    say(`seed ${seed} has ${faults.length} faults: ${JSON.stringify(conditionsOf(seed))}`);
    for (const fault of faults.slice(0, SHOWN_FAULTS)) say(`  ${fault}`);
  });

  say(`${totals.overtakingReads} of ${totals.calls} calls were reads that overtook a write`);
  say(`${flags.seeds.length - totals.failed} passed, ${totals.failed} failed`);
  if (totals.failed > 0) process.exitCode = 1;
}

main().catch(fail);
