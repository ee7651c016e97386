'use strict';

const { BUILD_ENV, TARGET, checkBinding } = require('./binding');
const { readArguments, refuse } = require('../common/flags');
const { fail, say, since } = require('../common/output');
const { run } = require('../common/run');

/** The seeded tests, which take minutes under valgrind. */
const SKIP_LONG = [
  'fuzzing',
  'simulation',
  'tests::failover',
  'schedules',
  'no_schedule',
  'split_anywhere',
  'garbage_never'
].flatMap((name) => ['--skip', name]);

/**
 * Each check has its own target folder, because the compiler flags differ.
 * @type {Record<string, { what: string, execute: () => Promise<boolean> }>} `execute`: whether nothing was found
 */
const CHECKS = {
  loom: {
    what: 'every interleaving of two threads on the outbox, and two deliberate bugs that loom must find',
    execute: () =>
      testCore(['--release', '--target-dir', 'target/loom', '--lib', 'outbox::tests'], {
        RUSTFLAGS: '--cfg loom_model'
      })
  },
  asan: {
    what: 'tests of the core under AddressSanitizer and LeakSanitizer',
    execute: () => testCore(['--target', TARGET, '--target-dir', 'target/asan', '--lib'], BUILD_ENV)
  },
  binding: {
    what: 'tests of the binding in Node.js under AddressSanitizer',
    execute: checkBinding
  },
  valgrind: {
    what: 'tests of the core under memcheck, except the long randomized ones',
    execute: () =>
      testCore(['--target-dir', 'target/valgrind', '--lib', '--', '--test-threads=1', ...SKIP_LONG], {
        CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUNNER:
          'valgrind --error-exitcode=1 --leak-check=full --errors-for-leak-kinds=definite -q'
      })
  }
};

/**
 * @param {string[]} args
 * @param {Record<string, string>} env
 */
async function testCore(args, env) {
  const { code } = await run('cargo', ['test', '--no-default-features', ...args], {
    env: { ...process.env, ...env }
  });
  return code === 0;
}

async function main() {
  const usage = `usage: npm run deep-checks [-- ${Object.keys(CHECKS).join(' | ')} ...]`;
  const { positionals } = readArguments(usage, { allowPositionals: true });
  const unknown = positionals.find((name) => !Object.hasOwn(CHECKS, name));
  if (unknown) refuse(usage, `no such check: ${unknown}`);
  const wanted = positionals.length > 0 ? positionals : Object.keys(CHECKS);
  for (const name of wanted) {
    const { what, execute } = CHECKS[name];
    const start = performance.now();
    say(`${name}: ${what}`);
    const isClean = await execute();
    say(`${name}: ${isClean ? 'nothing found' : 'FAILED'}, ${since(start)}`);
    if (!isClean) process.exitCode = 1;
  }
}

main().catch(fail);
