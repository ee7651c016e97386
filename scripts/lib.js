'use strict';

const { spawn } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { parseArgs } = require('node:util');
const { escapeControlChars } = require('../lib/escape-control-chars');

const ROOT = path.resolve(__dirname, '..');

/** @typedef {{code: number, output: string}} Outcome */

/**
 * Runs a program in the root of the repository, and passes its output through.
 * @param {string} command
 * @param {string[]} args
 * @param {{capture?: boolean, aside?: boolean, env?: NodeJS.ProcessEnv, timeout?: number}} [options] capture: keep a copy
 *   of its standard output; aside: it goes to standard error; timeout: ms until it is told to end
 * @returns {Promise<Outcome>}
 */
function run(command, args, { capture = false, aside = false, env = process.env, timeout } = {}) {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      cwd: ROOT,
      env,
      timeout,
      stdio: ['ignore', capture ? 'pipe' : aside ? 2 : 'inherit', 'inherit']
    });
    /** @type {Buffer[]} */
    const chunks = [];
    child.stdout?.on('data', (chunk) => {
      chunks.push(chunk);
      process.stdout.write(chunk);
    });
    child.on('error', (error) => resolve({ code: 127, output: error.message }));
    child.on('close', (code) => resolve({ code: code ?? 1, output: Buffer.concat(chunks).toString() }));
  });
}

/** @param {string} line */
const say = (line) => process.stdout.write(`${line}\n`);

/** Prints the error and sets exit code 1. @param {Error} error */
function fail(error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}

/**
 * Finds the place that a generator reads or replaces. Throws if it is missing, so that the generator cannot do
 * nothing unnoticed.
 * @param {string} text
 * @param {RegExp} pattern
 * @param {string} file where the text comes from
 * @returns {RegExpExecArray}
 */
function mustMatch(text, pattern, file) {
  const match = pattern.exec(text);
  if (!match) throw new Error(`${file} has nothing that matches ${pattern}`);
  return match;
}

/** @param {number} start from performance.now() */
const since = (start) => `${((performance.now() - start) / 1000).toFixed(1)} s`;

/**
 * Other Redis clients and the packages of the compatibility tests are large. They have their own manifest, so that
 * `npm ci` and installs from a git URL do not download them.
 */
const DEVELOPMENT = path.join(ROOT, 'scripts', 'development');
const MODULES = path.join(ROOT, 'node_modules');

/** @param {string} folder @param {string} name @returns {any} */
const readJson = (folder, name) => JSON.parse(fs.readFileSync(path.join(folder, name), 'utf8'));

/** Runs npm without any package's install scripts. @param {string[]} args */
async function npm(...args) {
  const flags = ['--ignore-scripts', '--include=dev', '--no-audit', '--no-fund', '--loglevel=error'];
  const { code } = await run('npm', [...args, ...flags], { aside: true });
  if (code !== 0) throw new Error(`npm ${args.join(' ')} failed`);
}

/**
 * @param {string} folder with a package.json
 * @param {string[]} [wanted]
 * @returns {string[]} its devDependencies that are wanted and not installed
 */
const missingFrom = (folder, wanted) =>
  Object.keys(readJson(folder, 'package.json').devDependencies).filter(
    (name) => (wanted?.includes(name) ?? true) && !fs.existsSync(path.join(MODULES, name))
  );

/** Installs the packages of scripts/development, and moves them to where the whole repository resolves them. */
async function installComparisonPackages() {
  await npm('ci', '--prefix', DEVELOPMENT);
  const own = readJson(ROOT, 'package-lock.json').packages;
  for (const location of Object.keys(readJson(DEVELOPMENT, 'package-lock.json').packages)) {
    const [from, to] = [path.join(DEVELOPMENT, location), path.join(ROOT, location)];
    // A nested package has already moved with its parent, and one for another platform was not installed.
    if (location === '' || location in own || !fs.existsSync(from)) continue;
    fs.rmSync(to, { recursive: true, force: true });
    fs.mkdirSync(path.dirname(to), { recursive: true });
    fs.renameSync(from, to);
  }
  fs.rmSync(path.join(DEVELOPMENT, 'node_modules'), { recursive: true });
}

/**
 * Installs missing development packages, so that every script works in a fresh clone.
 * @param {string[]} [wanted] all of them by default
 */
async function ensureDependencies(wanted) {
  const missing = [...missingFrom(ROOT, wanted), ...missingFrom(DEVELOPMENT, wanted)];
  if (missing.length === 0) return;
  process.stderr.write(`installing development packages: ${missing.join(', ')}\n`);
  if (missingFrom(ROOT, wanted).length > 0) await npm('install', '--no-save');
  const others = missingFrom(DEVELOPMENT, wanted);
  if (others.length === 0) return;
  if (!wanted) return installComparisonPackages();
  const { packages } = readJson(DEVELOPMENT, 'package-lock.json');
  await npm(
    'install',
    '--no-save',
    ...others.map((name) => `${name}@${packages[`node_modules/${name}`].version}`)
  );
}

/**
 * Prints the problem and the usage, and exits with code 2.
 * @param {string} usage
 * @param {string} problem
 * @returns {never}
 */
function refuse(usage, problem) {
  process.stderr.write(`${escapeControlChars(problem)}\n${usage}\n`);
  process.exit(2);
}

/**
 * Parses the flags of a script. Exits on --help or an unknown flag.
 * @template {import('node:util').ParseArgsConfig} T
 * @param {string} usage
 * @param {T} config
 */
function readArguments(usage, config) {
  const options = { ...config.options, help: { type: /** @type {const} */ ('boolean'), short: 'h' } };
  try {
    const parsed = parseArgs(/** @type {T} */ ({ ...config, options }));
    if (!(/** @type {any} */ (parsed.values).help)) return parsed;
    say(usage);
    process.exit(0);
  } catch (error) {
    const [problem] = /** @type {Error} */ (error).message.split('. ');
    return refuse(usage, problem);
  }
}

/**
 * Parses the value of a flag as a regular expression, or ends the script with its usage.
 * @param {string} usage
 * @param {string} flag
 * @param {string} text
 * @param {string} [modifiers]
 */
function readPattern(usage, flag, text, modifiers) {
  try {
    return new RegExp(text, modifiers);
  } catch (error) {
    return refuse(usage, `${flag}: ${/** @type {Error} */ (error).message}`);
  }
}

/**
 * The JavaScript file behind a development tool's command, to be run with this very Node: `npx` would look
 * for a package on the network if one were missing.
 * @param {string} packageName
 * @param {string} binary
 */
function toolScript(packageName, binary) {
  const folder = path.join(ROOT, 'node_modules', packageName);
  const { bin } = JSON.parse(fs.readFileSync(path.join(folder, 'package.json'), 'utf8'));
  return path.join(folder, typeof bin === 'string' ? bin : bin[binary]);
}

module.exports = {
  ROOT,
  ensureDependencies,
  fail,
  mustMatch,
  npm,
  readArguments,
  readPattern,
  refuse,
  run,
  say,
  since,
  toolScript
};
