'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { stripVTControlCharacters } = require('node:util');
const { isCorePure } = require('./check-core-purity');
const { ROOT, run, say, toolScript } = require('./lib');
const { nodeProgram } = require('./other-node');

/** @typedef {{passed: number, failed: number, skipped: number}} Counts */
/** @typedef {{name: string, group: 'lint' | 'rust' | 'js', execute: () => Promise<Counts>}} Step */

/** For a single test: long enough for failovers, short enough to notice. */
const TEST_LIMIT_MS = 10 * 60_000;
/** For all files of a step, which take a few minutes. Node.js 24 waits forever for a file that leaves something running. */
const STEP_LIMIT_MS = 15 * 60_000;

/**
 * @param {boolean} success
 * @returns {Counts} of a step that is one check
 */
const oneCheck = (success) => ({ passed: success ? 1 : 0, failed: success ? 0 : 1, skipped: 0 });

/**
 * @param {string} command
 * @param {string[]} args
 */
async function check(command, args) {
  const { code } = await run(command, args);
  return oneCheck(code === 0);
}

/**
 * @param {string} text
 * @param {RegExp} pattern global, with a number as its first group
 */
function sum(text, pattern) {
  return [...text.matchAll(pattern)].reduce((total, match) => total + Number(match[1]), 0);
}

/**
 * A runner that fails without naming a failed test has crashed or did not compile: that is one failure.
 * @param {number} code
 * @param {Counts} counts
 */
function withExitCode(code, counts) {
  return code !== 0 && counts.failed === 0 ? { ...counts, failed: 1 } : counts;
}

async function cargoTest() {
  const { code, output } = await run('cargo', ['test', '--no-default-features'], { capture: true });
  return withExitCode(code, {
    passed: sum(output, /^test result:.* (\d+) passed/gm),
    failed: sum(output, /^test result:.* (\d+) failed/gm),
    skipped: sum(output, /^test result:.* (\d+) ignored/gm)
  });
}

/** @returns {string[]} all test files; Node 20 has no glob of its own */
function allTestFiles() {
  return fs
    .readdirSync(path.join(ROOT, '__test__'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.js'))
    .map((name) => path.join('__test__', name))
    .sort();
}

/** These files measure time or memory under load, so other tests would disturb them. */
const ALONE = /\/(?:demo|fleet|outage-memory)\.test\.js$/;
/** Failover tests use little CPU, but are sensitive to delays. */
const IN_PAIRS = /\/(?:chaos|failover)\//;
/** All other files mostly wait for servers and child processes. */
const SIDE_BY_SIDE = 4;

/** @param {string} file @returns {number} how many files run at the same time, this one among them */
function atOnce(file) {
  if (ALONE.test(file)) return 1;
  return IN_PAIRS.test(file) ? 2 : SIDE_BY_SIDE;
}

/**
 * These files test servers, packages, pages, Rust or third-party programs, so one version of Node.js is enough.
 */
const SAME_EVERYWHERE = [
  /^__test__\/(?:consumers|swap)\//,
  /^__test__\/project\/(?!examples)/,
  /\/(?:alerts|command|delivery-derived|docs-[\w-]+|monitoring|packages|pipeline-safety|points|statsd|types)\.test\.js$/
];

/**
 * @param {string[]} files
 * @param {number} concurrency files that run at the same time
 * @param {string} [version] of another Node.js
 * @returns {Promise<Counts>}
 */
async function nodeTest(files, concurrency, version) {
  if (files.length === 0) {
    say('there are no test files');
    return oneCheck(false);
  }
  const flags = [
    '--test',
    '--test-reporter=spec',
    `--test-concurrency=${concurrency}`,
    `--test-timeout=${TEST_LIMIT_MS}`
  ];
  const program = version ? await nodeProgram(version) : process.execPath;
  const env = {
    ...process.env,
    // For what the tests start by the name `node`, npm among it.
    PATH: `${path.dirname(program)}${path.delimiter}${process.env.PATH}`,
    ...(process.stdout.isTTY && { FORCE_COLOR: '1' })
  };
  const how = { capture: true, env, timeout: STEP_LIMIT_MS };
  const { code, output } = await run(program, [...flags, ...files], how);
  const text = stripVTControlCharacters(output);
  return withExitCode(code, {
    passed: sum(text, /^ℹ pass (\d+)$/gm),
    failed: sum(text, /^ℹ (?:fail|cancelled) (\d+)$/gm),
    skipped: sum(text, /^ℹ (?:skipped|todo) (\d+)$/gm)
  });
}

/**
 * @param {string[]} files see `allSteps`
 * @param {string} [version] of another Node.js
 * @returns {Step[]}
 */
function nodeSteps(files, version) {
  const name = version ? `node ${version} --test` : 'node --test';
  if (files.length > 0) {
    return [{ name, group: 'js', execute: () => nodeTest(files, 1, version) }];
  }
  const isSame = (/** @type {string} */ file) => SAME_EVERYWHERE.some((pattern) => pattern.test(file));
  const all = allTestFiles().filter((file) => !version || !isSame(file));
  /** @param {number} concurrency @param {string} [how] @returns {Step} */
  const step = (concurrency, how = '') => ({
    name: name + how,
    group: 'js',
    execute: () => {
      const some = all.filter((file) => atOnce(file) === concurrency);
      return nodeTest(some, concurrency, version);
    }
  });
  return [step(SIDE_BY_SIDE), step(2, ', failovers in pairs'), step(1, ', one file at a time')];
}

/**
 * @param {string[]} files the test files to run; all of them if empty
 * @param {string} [other] a version of Node.js that runs them, too
 * @returns {Step[]}
 */
function allSteps(files, other) {
  const node = (/** @type {string} */ tool, /** @type {string} */ bin, /** @type {string[]} */ ...args) =>
    check(process.execPath, [toolScript(tool, bin), ...args]);
  const clippy = ['clippy', '--all-targets'];
  const deny = ['--', '-D', 'warnings'];
  return [
    { name: 'cargo fmt', group: 'rust', execute: () => check('cargo', ['fmt', '--check']) },
    { name: 'cargo clippy', group: 'rust', execute: () => check('cargo', [...clippy, ...deny]) },
    {
      name: 'cargo clippy, core without Node.js',
      group: 'rust',
      execute: () => check('cargo', [...clippy, '--no-default-features', ...deny])
    },
    { name: 'cargo test, core without Node.js', group: 'rust', execute: cargoTest },
    { name: 'napi only under src/binding', group: 'lint', execute: async () => oneCheck(isCorePure()) },
    { name: 'biome', group: 'lint', execute: () => node('@biomejs/biome', 'biome', 'check', '.') },
    { name: 'tsc', group: 'lint', execute: () => node('typescript', 'tsc', '--noEmit', '-p', '.') },
    ...nodeSteps(files),
    ...(other ? nodeSteps(files, other) : [])
  ];
}

module.exports = { allSteps, oneCheck };
