'use strict';

/**
 * `npm run bench`: this package against the other Redis clients of Node.js, on a server of its own.
 * How it measures: docs/performance/method.md. How to read the numbers: README.md beside it.
 */

const { ensureBuilt } = require('../scripts/build');
const { ensureDependencies, run: start, say } = require('../scripts/lib');
const { nodeProgram } = require('../scripts/other-node');
const { readFlags } = require('./flags');

async function main() {
  const flags = readFlags();
  await ensureDependencies();
  await ensureBuilt();
  if (process.versions.node !== flags.node) {
    say(`switching to Node.js ${flags.node}`);
    const { code } = await start(await nodeProgram(flags.node), process.argv.slice(1));
    return code;
  }
  // Only now, for it needs what the line before may have had to install.
  return require('./sections').measureAll(flags);
}

main().then(
  (code) => {
    process.exitCode = code;
  },
  (error) => {
    process.stderr.write(`bench: ${error.stack}\n`);
    process.exit(1); // not exitCode: workers may still be running
  }
);
