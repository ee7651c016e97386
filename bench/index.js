'use strict';

/**
 * `npm run bench` compares this package with other Redis clients. See docs/performance/method.md.
 */

const { ensureBuilt } = require('../scripts/build');
const { ensureDependencies } = require('../scripts/common/npm-packages');
const { say } = require('../scripts/common/output');
const { run: start } = require('../scripts/common/run');
const { nodeProgram } = require('../scripts/downloads/node-versions');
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
  // Loaded late, because it requires packages that may have just been installed.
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
