'use strict';

// The flags that rustc gets for every crate of the addon.

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { ROOT } = require('../common/root');

/** Separates the flags in CARGO_ENCODED_RUSTFLAGS. Unlike those in RUSTFLAGS, they may contain spaces. */
const SEPARATOR = '\x1f';

/**
 * An addon contains the source path of each possible panic. These flags make those paths the same on every machine,
 * as Cargo's unstable `trim-paths` would. The project's own paths are relative already.
 * Cargo must have downloaded the crates.
 * @param {NodeJS.ProcessEnv} env of cargo
 * @returns {string[]}
 */
function fixedPathFlags(env) {
  const rustc = (/** @type {string[]} */ ...args) =>
    execFileSync(env.RUSTC || 'rustc', args, { cwd: ROOT, env, encoding: 'utf8' }).trim();

  // Each mirror of crates.io has its own folder.
  const sources = path.resolve(ROOT, env.CARGO_HOME || path.join(os.homedir(), '.cargo'), 'registry/src');
  const registries = fs.existsSync(sources) ? fs.readdirSync(sources) : [];

  // rustc uses the second path unless the standard library's source is installed.
  const standardLibrary = path.join(rustc('--print', 'sysroot'), 'lib/rustlib/src/rust');
  const [, commit] = /^commit-hash: (.+)/m.exec(rustc('--version', '--verbose')) ?? [];

  return [
    ...registries.map((name) => `--remap-path-prefix=${path.join(sources, name)}=/crates`),
    `--remap-path-prefix=${standardLibrary}=/rustc/${commit}`
  ];
}

/**
 * Adds flags to those of the environment. Cargo then ignores the `rustflags` of its configuration files.
 * @param {NodeJS.ProcessEnv} env
 * @param {string[]} flags
 * @returns {NodeJS.ProcessEnv}
 */
function withRustFlags(env, flags) {
  if (flags.length === 0) return env;
  const own = env.CARGO_ENCODED_RUSTFLAGS?.split(SEPARATOR) ?? env.RUSTFLAGS?.split(/\s+/) ?? [];
  return { ...env, CARGO_ENCODED_RUSTFLAGS: [...own, ...flags].filter(Boolean).join(SEPARATOR) };
}

module.exports = { fixedPathFlags, withRustFlags };
