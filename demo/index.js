'use strict';
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const path = require('node:path');
const { visibleJson } = require('../cli/terminal/text');
const { escapeControlChars } = require('../lib/escape-control-chars');
const { compare } = require('./compare');
const { findDeployment, startsOwnServers } = require('./deployment');
const { readOptions } = require('./options');
const { ensureDependencies } = require('../scripts/common/npm-packages');
const { findRedis } = require('../scripts/servers/redis-binary');
const { comparison } = require('./view/comparison');
const { summary } = require('./view/summary');
const { Run } = require('./run');

/** @typedef {import('./options').Options} Options */

const INTERRUPTED = 130;

/**
 * Installs and builds what the apps need. The build runs in a child process to keep its output out of the JSON.
 * @param {Options} options
 * @param {NodeJS.WriteStream & {fd: number}} out
 */
async function prepare({ client, compare }, out) {
  if (compare || client === 'rdh') await ensureDependencies(['@jambonz/realtimedb-helpers']);
  const script = path.join(__dirname, '..', 'scripts', 'build', 'index.js');
  const child = spawn(process.execPath, [script, '--quick'], { stdio: ['ignore', out.fd, out.fd] });
  process.once('exit', () => child.kill());
  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error('The package could not be built.');
}

/**
 * Ctrl-C stops the apps, removes their data and stops the servers. A second Ctrl-C exits at once.
 * @param {(line: string) => void} say
 * @param {() => Promise<void>} abort
 */
function onInterrupt(say, abort) {
  let interrupted = false;
  const interrupt = () => {
    if (interrupted) process.exit(INTERRUPTED);
    interrupted = true;
    const aborted = abort();
    say('Interrupted, cleaning up ...');
    aborted.finally(() => process.exit(INTERRUPTED));
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, interrupt);
}

/** @param {Options} options */
async function main(options) {
  const out = options.json ? process.stderr : process.stdout;
  const say = (/** @type {string} */ line) => void out.write(`${escapeControlChars(line)}\n`);
  // Letters and digits only, because the name is used in glob patterns.
  const name = `demo${Date.now().toString(36)}`;
  /** @type {Run[]} */
  const runs = [];
  const abort = async () => void (await Promise.all(runs.map((run) => run.abort())));
  onInterrupt(say, abort);
  // A machine without Redis fails now, and not after the build.
  if (startsOwnServers()) await findRedis({ log: say });
  await prepare(options, out);
  try {
    /** @type {import('./run').Outcome[]} */
    let outcomes;
    if (options.compare) outcomes = await compare(options, name, runs, say);
    else {
      const deployment = await findDeployment(name, say);
      say('Starting a feature server, an SBC and an API server ...');
      runs.push(new Run(options, name, deployment, say, out));
      await runs[0].start();
      outcomes = [await runs[0].perform()];
    }
    if (options.json) process.stdout.write(`${visibleJson(options.compare ? outcomes : outcomes[0])}\n`);
    else if (options.compare) comparison(outcomes, process.stdout);
    else summary(outcomes[0], process.stdout);
    process.exitCode = outcomes[0].ok ? 0 : 1;
  } finally {
    await abort();
  }
}

/** @param {unknown} error */
function fail(error) {
  const text = String(error instanceof Error ? error.message : error);
  process.stderr.write(`${text.split('\n').map(escapeControlChars).join('\n')}\n`);
  process.exit(2);
}

main(readOptions()).catch(fail);
