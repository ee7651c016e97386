'use strict';

// `npm run panics` builds an addon that panics at chosen points, and tests the effect on an application. It
// is a separate build, because a release must not contain these points (`scripts/release/check-artifacts.js`).

const path = require('node:path');
const { buildLibrary } = require('../../scripts/build/cargo');
const { copyPackage } = require('../../scripts/build/copy-package');
const { readArguments } = require('../../scripts/common/flags');
const { ensureDependencies } = require('../../scripts/common/npm-packages');
const { say, since } = require('../../scripts/common/output');
const { ROOT } = require('../../scripts/common/root');
const { run } = require('../../scripts/common/run');

/** A copy of the package with the binary that has the panic points. */
const PACKAGE = path.join(ROOT, 'target', 'panics');
const PARTS = ['package.json', 'index.js', 'lib'];

const USAGE = `usage: npm run panics
Builds an addon that panics at chosen points, and tests how the client behaves afterwards.`;

async function build() {
  const start = performance.now();
  copyPackage(PACKAGE, PARTS, await buildLibrary({ flags: ['--features', 'panic-injection'] }));
  say(`built in ${since(start)}`);
}

async function main() {
  await ensureDependencies();
  await build();
  const flags = ['--test', '--test-reporter=spec', '--test-timeout=60000', '--test-force-exit'];
  // Backtraces are disabled, because the panics are intentional.
  const env = { ...process.env, RUST_BACKTRACE: '0' };
  const { code } = await run(process.execPath, [...flags, '__test__/panics/containment.js'], { env });
  process.exitCode = code;
}

if (require.main === module) {
  readArguments(USAGE, {});
  main().catch((error) => {
    process.stderr.write(`${error.message}\n`);
    process.exitCode = 1;
  });
}

module.exports = { PACKAGE };
