'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { LIBRARY } = require('../build/cargo');
const { crateListArguments } = require('../build/crate-list');
const { fixedPathFlags, withRustFlags } = require('../build/rust-flags');
const { ROOT } = require('../common/root');
const { run } = require('../common/run');
const { GLIBC_FLOOR } = require('../release/check-artifacts');

/** @typedef {import('../../lib/connection/native/platforms').Platform} Platform */

/** A separate build folder, because another compiler would invalidate the output of `npm run build`. */
const TARGET = path.join(ROOT, 'target', 'cross');

/**
 * Neither Debian nor rustup's musl target makes a library that loads into a musl process without this: the
 * target links statically unless told otherwise.
 */
const MUSL_FLAGS = ['-Ctarget-feature=-crt-static', '-Clink-self-contained=no'];

/** Debian has no standard library for musl, so cargo builds it. That is a nightly feature. */
const BUILD_STD = { RUSTC_BOOTSTRAP: '1', CARGO_UNSTABLE_BUILD_STD: 'std,panic_unwind' };

/**
 * @param {Platform} platform
 * @param {NodeJS.ProcessEnv} env from `toolchain()`
 * @param {import('./toolchain').Rust} rust
 */
async function compile(platform, env, rust) {
  const { os, libc, triple } = platform;
  // Only a build with Apple's linker can be tested, so this build runs on macOS.
  const cargo = os === 'darwin' ? 'cargo' : 'cargo-zigbuild';
  const target = libc === 'glibc' ? `${triple}.${GLIBC_FLOOR}` : triple;
  // Debian's compiler is older than Cargo.toml allows.
  const flags = rust === 'debian' ? ['--ignore-rust-version'] : [];
  // This also downloads the crates.
  const crateList = crateListArguments(platform);
  const isMusl = libc === 'musl';
  const { code } = await run(cargo, [...LIBRARY, ...flags, '--release', '--target', target, ...crateList], {
    env: {
      ...withRustFlags(env, [...(isMusl ? MUSL_FLAGS : []), ...fixedPathFlags(env)]),
      ...(isMusl && rust === 'debian' && BUILD_STD),
      CARGO_TARGET_DIR: TARGET
    }
  });
  if (code !== 0) throw new Error(`cargo failed with exit code ${code}`);
}

/** @param {Platform} platform @returns {string} the path of its addon in the folder of its package */
const addonPath = ({ abi }) => path.join(ROOT, 'npm', abi, `redis-native.${abi}.node`);

/**
 * Copies the addon into the folder of its platform package.
 * @param {Platform} platform
 * @returns {string} its path there
 */
function place(platform) {
  const library = platform.os === 'darwin' ? 'libredis_native.dylib' : 'libredis_native.so';
  const file = addonPath(platform);
  fs.copyFileSync(path.join(TARGET, platform.triple, 'release', library), `${file}.new`);
  fs.renameSync(`${file}.new`, file);
  return file;
}

module.exports = { addonPath, compile, place };
