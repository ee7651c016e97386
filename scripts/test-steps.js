'use strict';

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { ROOT, run, say, toolScript } = require('./lib');
const { nodeProgram } = require('./other-node');
const { condaLinter } = require('./servers/conda-forge');
const { concurrencyOf } = require('./test-files');
const { oneCheck, total } = require('./test-results');

/** @typedef {import('./test-results').Counts} Counts */
/** @typedef {{name: string, execute: () => Promise<Counts>}} Step */

/** For a single test, and on Node.js 20 for a file: long enough for failovers, short enough to notice. */
const TEST_LIMIT_MS = 10 * 60_000;
/** For a group of files, which take a few minutes. Node.js 24 waits forever for a file that leaves something running. */
const GROUP_LIMIT_MS = 15 * 60_000;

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
  return [...text.matchAll(pattern)].reduce((all, match) => all + Number(match[1]), 0);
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
    skips: Array(sum(output, /^test result:.* (\d+) ignored/gm)).fill('ignored by cargo test')
  });
}

/** @returns {Step[]} */
function rustSteps() {
  const clippy = ['clippy', '--all-targets'];
  const deny = ['--', '-D', 'warnings'];
  return [
    { name: 'cargo fmt', execute: () => check('cargo', ['fmt', '--check']) },
    { name: 'cargo clippy', execute: () => check('cargo', [...clippy, ...deny]) },
    {
      name: 'cargo clippy, core without Node.js',
      execute: () => check('cargo', [...clippy, '--no-default-features', ...deny])
    },
    { name: 'cargo test, core without Node.js', execute: cargoTest }
  ];
}

/** @returns {string[]} the files of the repository that begin with the line `#!...sh` */
function shellScripts() {
  const pattern = '^#!.*[/ ](ba)?sh$';
  const options = { cwd: ROOT, encoding: /** @type {const} */ ('utf8') };
  const lines = execFileSync('git', ['grep', '--untracked', '-nIE', pattern], options);
  return Array.from(lines.matchAll(/^([^:\n]+):1:/gm), ([, file]) => file);
}

/**
 * @param {string[]} names the linters that the check needs
 * @param {(...programs: string[]) => Promise<Counts>} lint
 * @returns {Promise<Counts>} a skip if a linter cannot be downloaded
 */
function withLinters(names, lint) {
  return Promise.all(names.map((name) => condaLinter(name, say))).then(
    (programs) => lint(...programs),
    (error) => ({ passed: 0, failed: 0, skips: [`needs ${names.join(' and ')}: ${error.message}`] })
  );
}

/** @returns {Step[]} */
function lintSteps() {
  const node = (/** @type {string} */ tool, /** @type {string} */ bin, /** @type {string[]} */ ...args) =>
    check(process.execPath, [toolScript(tool, bin), ...args]);
  return [
    { name: 'biome', execute: () => node('@biomejs/biome', 'biome', 'check', '--error-on-warnings', '.') },
    { name: 'tsc', execute: () => node('typescript', 'tsc', '--noEmit', '-p', '.') },
    {
      name: 'shellcheck',
      execute: () => withLinters(['shellcheck'], (program) => check(program, ['-x', ...shellScripts()]))
    },
    {
      name: 'actionlint',
      execute: () =>
        withLinters(['actionlint', 'shellcheck'], (program, shellcheck) =>
          check(program, ['-shellcheck', shellcheck])
        )
    }
  ];
}

/**
 * @param {string} program a Node.js
 * @param {string[]} args flags and files
 * @returns {Promise<Counts>}
 */
async function nodeTest(program, args) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'test-counts-'));
  const file = path.join(folder, 'counts.json');
  const flags = [
    '--test',
    ...['--test-reporter=spec', '--test-reporter-destination=stdout'],
    ...[`--test-reporter=${path.join(__dirname, 'test-reporter.js')}`, `--test-reporter-destination=${file}`],
    `--test-timeout=${TEST_LIMIT_MS}`
  ];
  // For what the tests start by the name `node`, npm among it.
  const env = { ...process.env, PATH: `${path.dirname(program)}${path.delimiter}${process.env.PATH}` };
  try {
    const { code } = await run(program, [...flags, ...args], { env, timeout: GROUP_LIMIT_MS });
    const text = fs.readFileSync(file, 'utf8');
    if (text === '') throw new Error('node --test ended without a result');
    return withExitCode(code, JSON.parse(text));
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
}

/**
 * Runs the files in groups, each with its own concurrency.
 * @param {string[]} files
 * @param {{pattern?: string, version?: string}} how pattern: of test names; version: of another Node.js
 * @returns {Step}
 */
function nodeStep(files, { pattern, version }) {
  async function execute() {
    const program = version ? await nodeProgram(version) : process.execPath;
    const filter = pattern === undefined ? [] : [`--test-name-pattern=${pattern}`];
    const results = [];
    for (const concurrency of [...new Set(files.map(concurrencyOf))].sort((a, b) => b - a)) {
      const group = files.filter((file) => concurrencyOf(file) === concurrency);
      results.push(await nodeTest(program, [`--test-concurrency=${concurrency}`, ...filter, ...group]));
    }
    const counts = total(results);
    if (counts.passed + counts.failed + counts.skips.length === 0) throw new Error('no test has run');
    return counts;
  }
  return { name: version ? `node ${version} --test` : 'node --test', execute };
}

module.exports = { lintSteps, nodeStep, rustSteps };
