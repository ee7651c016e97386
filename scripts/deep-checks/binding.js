'use strict';

// Runs the binding's tests in Node.js under AddressSanitizer. Node.js is not instrumented but uses the sanitizer's
// malloc, so the binding's misuse of either's memory is detected.

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { buildLibrary } = require('../build/cargo');
const { copyPackage } = require('../build/copy-package');
const { ensureDependencies } = require('../common/npm-packages');
const { say } = require('../common/output');
const { ROOT } = require('../common/root');
const { run } = require('../common/run');

const TARGET = 'x86_64-unknown-linux-gnu';
const TARGET_DIR = path.join(ROOT, 'target', 'asan');
const PACKAGE = path.join(ROOT, 'target', 'binding');
const PARTS = ['package.json', 'index.js', 'cli', 'lib', 'docs/operations', '__test__', 'scripts'];
/** The sanitizer writes one report file per process, because tests hide the output of their children. */
const REPORTS = path.join(ROOT, 'target', 'binding-reports');
const TEST_LIMIT_MS = 5 * 60_000;

/** The tests that exercise the binding. */
const FILES = /^(?:binding|client|commands|connection|dispatcher|failover|resp|session)\/.*\.test\.js$/;
const SKIPPED = new Set([
  // These measure memory or speed.
  'binding/allocator.test.js',
  'binding/back-pressure.test.js',
  'binding/collection.test.js',
  'client/outage-memory.test.js',
  'binding/wipe.test.js',
  // Limits the address space, of which a sanitizer needs terabytes.
  'dispatcher/server-errors.test.js',
  // Reads files of the checkout that are not in the copy.
  'session/clocks.test.js'
]);

/** A stable compiler accepts sanitizer flags only with the first setting. `sanitized` turns off the reuse of blocks. */
const BUILD_ENV = {
  RUSTC_BOOTSTRAP: '1',
  RUSTFLAGS: '-Zsanitizer=address --cfg sanitized',
  CARGO_PROFILE_DEV_DEBUG: 'line-tables-only'
};

/** @returns {string} the runtime, which has to be there before Node.js allocates anything */
function findRuntime() {
  const file = execFileSync('gcc', ['-print-file-name=libasan.so'], { encoding: 'utf8' }).trim();
  if (!path.isAbsolute(file)) throw new Error('gcc has no libasan.so: install it (Debian: libasan8)');
  return fs.realpathSync(file);
}

function testFiles() {
  const folder = path.join(PACKAGE, '__test__');
  const all = fs
    .readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => FILES.test(name));
  return all.filter((name) => !SKIPPED.has(name)).map((name) => path.join(folder, name));
}

async function build() {
  const flags = ['--target', TARGET, '--target-dir', TARGET_DIR];
  const library = await buildLibrary({ flags, env: { ...process.env, ...BUILD_ENV } });
  if (!fs.readFileSync(library).includes('__asan_report_store8'))
    throw new Error('the library is not instrumented: RUSTFLAGS is already set in the environment');
  copyPackage(PACKAGE, PARTS, library);
}

/** @returns {string[]} what was found */
function reports() {
  return fs.readdirSync(REPORTS).map((name) => fs.readFileSync(path.join(REPORTS, name), 'utf8'));
}

/** @returns {Promise<boolean>} whether nothing was found */
async function checkBinding() {
  await ensureDependencies();
  await build();
  fs.rmSync(REPORTS, { recursive: true, force: true });
  fs.mkdirSync(REPORTS);
  const env = {
    ...process.env,
    LD_PRELOAD: findRuntime(),
    // V8 frees little at the end of a process, on purpose.
    ASAN_OPTIONS: `detect_leaks=0:quarantine_size_mb=64:log_path=${path.join(REPORTS, 'of')}`
  };
  const flags = ['--test', '--test-concurrency=1', `--test-timeout=${TEST_LIMIT_MS}`, '--test-force-exit'];
  const { code } = await run(process.execPath, [...flags, '--test-reporter=spec', ...testFiles()], { env });
  const found = reports();
  for (const report of found) say(report);
  return code === 0 && found.length === 0;
}

module.exports = { BUILD_ENV, TARGET, checkBinding };
