'use strict';

// Runs one test file, and stops it if it makes no progress. The file runs without `node --test`, which would only start
// it in a second process.

const { spawn } = require('node:child_process');
const { once } = require('node:events');
const os = require('node:os');
const path = require('node:path');
const { createInterface } = require('node:readline');
const { ROOT } = require('../common/root');
const { isSensitiveToDelays } = require('./files');
const { REPORT_FD } = require('./reporter');
const { total, withExitCode } = require('./results');

/** @typedef {import('./results').Counts} Counts */

const SPEC_REPORTER = ['--test-reporter=spec', '--test-reporter-destination=stdout'];
const OWN_REPORTER = [
  `--test-reporter=${path.join(__dirname, 'reporter.js')}`,
  '--test-reporter-destination=stderr'
];
const DRY_RUN = ['--require', path.join(__dirname, 'dry-run.js')];
/** Added to the nice value of a file that is not sensitive to delays, so that the sensitive ones get the CPU first. */
const NICENESS = 5;
/** A file that is stopped gets this long to end its servers. One that is in an endless loop never does. */
const KILL_DELAY_MS = 3_000;

/**
 * @param {string} program a Node.js
 * @param {string} [server] takes the place of the default server
 */
function environmentFor(program, server = process.env.REDIS_SERVER_BIN) {
  // With extra CAs, Node.js takes up to three times as long to start. Only a download needs them (see `cached`).
  const { NODE_EXTRA_CA_CERTS, ...env } = process.env;
  // For what the tests start by the name `node`, npm among it.
  const PATH = `${path.dirname(program)}${path.delimiter}${env.PATH}`;
  return { DOWNLOAD_CA_CERTS: NODE_EXTRA_CA_CERTS, ...env, PATH, REDIS_SERVER_BIN: server };
}

/** Collects the lines of reporter.js. */
class Progress {
  /** @type {Counts[]} */
  #results = [];
  /** @type {Set<string>} */
  #running = new Set();

  /** @param {import('./reporter').Report} report */
  add({ began, ended, counts }) {
    if (began) this.#running.add(began);
    if (ended) this.#running.delete(ended);
    if (counts) this.#results.push(counts);
  }

  get counts() {
    return total(this.#results);
  }

  /** @returns {string} what the file waits for */
  describe() {
    const titles = [...this.#running];
    const innermost = titles.filter((title) => !titles.some((other) => other.startsWith(`${title} > `)));
    return innermost.join('; ') || 'a hook, or something that a test has left running';
  }
}

/**
 * @param {string} file
 * @param {object} how
 * @param {string} how.program a Node.js
 * @param {string} [how.binary] of another server than the default one
 * @param {string} [how.pattern] of test names
 * @param {number} how.timeout seconds in which some test must begin or end
 * @param {boolean} how.isOnlyFile then the output is printed at once instead of returned
 * @param {boolean} [how.isDryRun] then each test passes without running, and no hook runs
 * @returns {Promise<{counts: Counts, output: string}>}
 */
async function runFile(file, { program, binary, pattern, timeout, isOnlyFile, isDryRun }) {
  const filter = pattern === undefined ? [] : [`--test-name-pattern=${pattern}`];
  const printed = isOnlyFile ? 'inherit' : 'pipe';
  const child = spawn(program, [...(isDryRun ? DRY_RUN : SPEC_REPORTER), ...OWN_REPORTER, ...filter, file], {
    cwd: ROOT,
    env: environmentFor(program, binary),
    stdio: ['ignore', printed, printed, 'pipe']
  });
  if (child.pid && !isOnlyFile && !isSensitiveToDelays(file))
    os.setPriority(child.pid, Math.min(os.getPriority() + NICENESS, os.constants.priority.PRIORITY_LOW));

  const progress = new Progress();
  const watchdog = setTimeout(() => {
    const failure = `${file}: ${progress.describe()}: no progress for ${timeout} s, so the file was stopped (see --timeout)`;
    progress.add({ counts: { passed: 0, failed: 1, skips: [], failures: [failure] } });
    child.kill();
    setTimeout(() => child.kill('SIGKILL'), KILL_DELAY_MS).unref();
  }, timeout * 1000);

  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding('utf8').on('data', (text) => (output += text));
  const reports = /** @type {import('node:stream').Readable} */ (child.stdio[REPORT_FD]);
  createInterface(reports).on('line', (line) => {
    if (child.killed) return;
    watchdog.refresh();
    progress.add(JSON.parse(line));
  });

  const [code] = await once(child, 'close').finally(() => clearTimeout(watchdog));
  return { counts: withExitCode(code ?? 1, progress.counts, `${file} has crashed`), output };
}

module.exports = { runFile };
