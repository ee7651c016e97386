'use strict';

// Installs a development tool if necessary and runs it: `node scripts/test-runner/run-tool.js PACKAGE COMMAND [argument ...]`.

const { ensureDependencies, toolScript } = require('../common/npm-packages');
const { fail } = require('../common/output');
const { run } = require('../common/run');

async function main() {
  const [packageName, binary, ...args] = process.argv.slice(2);
  // The benchmark and the chaos test import other clients, so tsc needs all packages.
  await ensureDependencies(packageName === 'typescript' ? undefined : [packageName]);
  const { code } = await run(process.execPath, [toolScript(packageName, binary), ...args]);
  process.exitCode = code;
}

main().catch(fail);
