'use strict';

const fs = require('node:fs');
const path = require('node:path');
const configuration = require('./configuration');
const { readArguments, refuse } = require('../../scripts/common/flags');
const { say, since } = require('../../scripts/common/output');
const { ROOT } = require('../../scripts/common/root');
const { run } = require('../../scripts/common/run');

const FOLDER = '__test__/fuzz';

/**
 * Settings of libFuzzer. These lengths reach every limit of the core, because the fuzzing build has smaller
 * ones. The bytes of `tape` are random decisions, so recording comparisons would only cost time there.
 * @type {Record<string, { length: number, dictionary?: string, flags?: string[], build?: string }>}
 */
const RUST = {
  decoder: { length: 256, dictionary: 'resp' },
  // This target has its own build folder, because different flags would trigger a full rebuild.
  tape: { length: 96, flags: ['--no-trace-compares'], build: 'target/tape' },
  frames: { length: 256, dictionary: 'resp' },
  sentinel_reply: { length: 256, dictionary: 'sentinel' },
  sentinel_event: { length: 256, dictionary: 'sentinel' }
};
const TARGETS = [...Object.keys(RUST), ...configuration.TARGETS];
const CARGO_FUZZ = '0.13.2';
/** Tools are installed inside the checkout, so that deleting the checkout removes them. */
const TOOLS = path.join(ROOT, 'target', 'tools');

/** A workspace has one release profile, and that of Cargo.toml is for the addon. */
const PROFILE = {
  CARGO_PROFILE_RELEASE_DEBUG: '1',
  CARGO_PROFILE_RELEASE_DEBUG_ASSERTIONS: 'true',
  CARGO_PROFILE_RELEASE_LTO: 'false',
  CARGO_PROFILE_RELEASE_OVERFLOW_CHECKS: 'true',
  CARGO_PROFILE_RELEASE_STRIP: 'none'
};

const USAGE = `usage: npm run fuzz -- [options]
  --executions N   executions per target (default 1,000,000)
  --seconds N      time limit per target (default: no limit)
  --only NAME      run one of ${TARGETS.join(', ')}
  --seed N         seed for libFuzzer (default 1)`;

function readFlags() {
  const { values } = readArguments(USAGE, {
    options: {
      executions: { type: 'string', default: '1000000' },
      seconds: { type: 'string', default: '0' },
      seed: { type: 'string', default: '1' },
      only: { type: 'string' }
    }
  });
  const numbers = [values.executions, values.seconds, values.seed].map((text) =>
    Number(text.replaceAll(',', ''))
  );
  const isValid = numbers.every((number) => Number.isSafeInteger(number) && number >= 0);
  if (!isValid) refuse(USAGE, '--executions, --seconds and --seed must be whole numbers');
  if (values.only && !TARGETS.includes(values.only)) refuse(USAGE, `no such target: ${values.only}`);
  const [executions, seconds, seed] = numbers;
  return { executions, seconds, seed, targets: values.only ? [values.only] : TARGETS };
}

/**
 * @returns {NodeJS.ProcessEnv} an environment in which a stable compiler accepts the coverage flags of
 *   libFuzzer
 */
function environment() {
  const bin = path.join(TOOLS, 'bin');
  return { ...process.env, RUSTC_BOOTSTRAP: '1', PATH: `${bin}${path.delimiter}${process.env.PATH}` };
}

/** @param {NodeJS.ProcessEnv} env */
async function ensureCargoFuzz(env) {
  if (fs.existsSync(path.join(TOOLS, 'bin', 'cargo-fuzz'))) return;
  say(`installing cargo-fuzz ${CARGO_FUZZ} into target/tools`);
  const { code } = await run(
    'cargo',
    ['install', 'cargo-fuzz', '--version', CARGO_FUZZ, '--locked', '--root', TOOLS],
    {
      env
    }
  );
  if (code !== 0) throw new Error('cargo-fuzz could not be installed');
}

/**
 * @typedef {{executions: number, seconds: number, seed: number}} Limits
 *
 * @param {string} target
 * @param {Limits} limits
 * @returns {Promise<boolean>} whether it found nothing
 */
async function fuzzRust(target, { executions, seconds, seed }) {
  const env = environment();
  await ensureCargoFuzz(env);
  const grown = path.join(FOLDER, 'grown', target);
  fs.mkdirSync(path.join(ROOT, grown), { recursive: true });
  // The sanitizer is disabled, because it is slow and the core has no unsafe code.
  const { length, dictionary, flags: own = [], build = 'target' } = RUST[target];
  const cargo = ['fuzz', 'run', '--fuzz-dir', FOLDER, '--sanitizer', 'none', '--release', ...own];
  cargo.push('--target-dir', path.join(FOLDER, build));
  const flags = [`-runs=${executions}`, `-seed=${seed}`, `-max_total_time=${seconds}`, `-max_len=${length}`];
  if (dictionary) flags.push(`-dict=${FOLDER}/dictionaries/${dictionary}`);
  const inputs = [target, grown, `${FOLDER}/corpus/${target}`];
  const { code } = await run('cargo', [...cargo, ...inputs, '--', ...flags, '-print_final_stats=1'], {
    env: { ...env, ...PROFILE }
  });
  return code === 0;
}

/**
 * @param {string} target
 * @param {Limits} limits
 * @returns {Promise<boolean>} whether it found nothing
 */
async function fuzzJavaScript(target, limits) {
  const flags = Object.entries(limits).flatMap(([name, value]) => [`--${name}`, String(value)]);
  const { code } = await run(process.execPath, [`${FOLDER}/configuration/index.js`, target, ...flags]);
  return code === 0;
}

async function main() {
  const { targets, ...limits } = readFlags();
  for (const target of targets) {
    const start = performance.now();
    const isClean = await (target in RUST ? fuzzRust : fuzzJavaScript)(target, limits);
    say(`${target}: ${isClean ? 'nothing found' : 'FAILED'}, ${since(start)}`);
    if (!isClean) process.exitCode = 1;
  }
}

main().catch((error) => {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
});
