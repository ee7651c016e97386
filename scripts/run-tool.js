'use strict';

// Runs a development tool, and installs it before if need be: `node scripts/run-tool.js PACKAGE COMMAND [argument ...]`.

const { ensureDependencies, fail, run, toolScript } = require('./lib');

async function main() {
  const [packageName, binary, ...args] = process.argv.slice(2);
  await ensureDependencies();
  const { code } = await run(process.execPath, [toolScript(packageName, binary), ...args]);
  process.exitCode = code;
}

main().catch(fail);
