'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { LIBRARY } = require('../cargo');
const { ROOT, run } = require('../lib');

/** @typedef {import('../../lib/connection/native/platforms').Platform} Platform */

/** The oldest glibc that zig supports on both architectures. Node.js 20 itself needs 2.28. */
const GLIBC_FLOOR = '2.17';

/** A separate build folder, because another compiler would invalidate the output of `npm run build`. */
const TARGET = path.join(ROOT, 'target', 'cross');

/**
 * Neither Debian nor rustup's musl target makes a library that loads into a musl process without this: the
 * target links statically unless told otherwise.
 */
const MUSL_FLAGS = '-C target-feature=-crt-static -C link-self-contained=no';

/**
 * @param {Platform} platform
 * @param {'debian' | 'installed'} rust
 * @returns {NodeJS.ProcessEnv}
 */
function settings({ libc, triple }, rust) {
  if (libc !== 'musl') return {};
  const flags = { [`CARGO_TARGET_${triple.toUpperCase().replaceAll('-', '_')}_RUSTFLAGS`]: MUSL_FLAGS };
  if (rust !== 'debian') return flags;
  // Debian has no standard library for musl, so cargo builds it. That is a nightly feature.
  return { ...flags, RUSTC_BOOTSTRAP: '1', CARGO_UNSTABLE_BUILD_STD: 'std,panic_unwind' };
}

/**
 * @param {Platform} platform
 * @param {NodeJS.ProcessEnv} env from `toolchain()`
 * @param {'debian' | 'installed'} rust
 */
async function compile(platform, env, rust) {
  const { os, libc, triple } = platform;
  // Only a build with Apple's linker can be tested, so this build runs on macOS.
  const cargo = os === 'darwin' ? 'cargo' : 'cargo-zigbuild';
  const target = libc === 'glibc' ? `${triple}.${GLIBC_FLOOR}` : triple;
  const { code } = await run(cargo, [...LIBRARY, '--release', '--target', target], {
    env: { ...env, ...settings(platform, rust), CARGO_TARGET_DIR: TARGET }
  });
  if (code !== 0) throw new Error(`cargo failed with exit code ${code}`);
}

/**
 * Copies the addon into the folder of its platform package.
 * @param {Platform} platform
 * @returns {string} its path there
 */
function place({ abi, os, triple }) {
  const library = os === 'darwin' ? 'libredis_native.dylib' : 'libredis_native.so';
  const file = path.join(ROOT, 'npm', abi, `redis-native.${abi}.node`);
  fs.copyFileSync(path.join(TARGET, triple, 'release', library), `${file}.new`);
  fs.renameSync(`${file}.new`, file);
  return file;
}

module.exports = { GLIBC_FLOOR, compile, place };
