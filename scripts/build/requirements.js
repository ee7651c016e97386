'use strict';

const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { ROOT } = require('../common/root');

/** Where a C compiler comes from, by system. */
const C_COMPILER =
  process.platform === 'darwin'
    ? 'xcode-select --install'
    : 'apt install build-essential, dnf install gcc, or apk add build-base';

/** @param {string} program @returns {string | undefined} what it says of its version, if it runs */
function versionOf(program) {
  try {
    const output = execFileSync(program, ['--version'], {
      cwd: ROOT,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore']
    });
    return output.split('\n')[0];
  } catch {
    return undefined;
  }
}

/** @returns {string | undefined} */
function missingRust() {
  const [, oldest] =
    /^rust-version = "(.+)"/m.exec(fs.readFileSync(path.join(ROOT, 'Cargo.toml'), 'utf8')) ?? [];
  const found = versionOf('cargo');
  const [version = ''] = /\d+\.\d+\.\d+/.exec(found ?? '') ?? [];
  if (version.localeCompare(oldest, 'en', { numeric: true }) >= 0) return undefined;
  const state = found ? `this is ${found}` : '`cargo --version` does not run';
  return `Rust ${oldest} or newer (${state}): https://rustup.rs, then open a new shell`;
}

/** @returns {string | undefined} */
function missingCompiler() {
  // Skips the check if an environment variable names a compiler.
  const isNamed = Object.keys(process.env).some((name) => /^(?:(?:HOST|TARGET)_)?CC(?:_|$)/.test(name));
  if (isNamed || versionOf('cc')) return undefined;
  return `a C compiler (\`cc --version\` does not run): ${C_COMPILER}`;
}

/** @throws {Error} that lists what this machine lacks to compile the addon, and how to install it */
function checkRequirements() {
  const missing = [missingRust(), missingCompiler()].filter(Boolean);
  if (missing.length === 0) return;
  throw new Error(
    ['@jambonz/redis-native has to be compiled here, and this machine lacks', ...missing].join('\n  - ')
  );
}

module.exports = { checkRequirements };
