'use strict';

// Builds the Linux addons, runs the release checks, and runs a smoke test on each. See docs/building.md.

const { carryOut } = require('./build-and-check');
const { LINUX, describePlan, makePlan } = require('./plan');
const { platformNamed } = require('../../lib/connection/native/platforms');
const { readArguments, refuse } = require('../common/flags');
const { fail, say } = require('../common/output');

const USAGE = `usage: npm run build:all -- [options]
  Builds the Linux addons and runs a smoke test on each that this machine can run.
  --only PLATFORM   build only this platform; may be repeated
  --rust WHICH      installed or debian; by default the installed Rust, if it has the targets
  --no-compile      only test the existing addons
  --no-trial        skip the smoke test
  --debug-symbols   keep the symbols in target/debug-symbols`;

async function main() {
  const { values } = readArguments(USAGE, {
    options: {
      only: { type: 'string', multiple: true },
      rust: { type: 'string' },
      'no-compile': { type: 'boolean' },
      'no-trial': { type: 'boolean' },
      'debug-symbols': { type: 'boolean' }
    }
  });
  const { only, rust } = values;
  if (rust !== undefined && rust !== 'debian' && rust !== 'installed')
    return refuse(USAGE, `--rust must be debian or installed, not "${rust}"`);
  const plan = await makePlan(only?.map(platformNamed) ?? LINUX, {
    rust,
    compiles: !values['no-compile'],
    tries: !values['no-trial']
  });
  say(describePlan(plan));
  await carryOut(plan, { keepsSymbols: values['debug-symbols'] });
}

main().catch(fail);
